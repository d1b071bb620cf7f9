package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Reads settings that either have a value or are {@code off}. */
public final class OptionalSetting {
  private OptionalSetting() {}

  /**
   * @param getter reads the value, for example {@code Config::getDuration}
   * @return the value, or null if the setting is {@code off}
   * @throws ConfigException if the value is invalid; the message names the key
   */
  public static <T> @Nullable T or(
      BiFunction<Config, String, T> getter, Config config, String key) {
    try {
      return config.getString(key).equals("off") ? null : getter.apply(config, key);
    } catch (ConfigException.BadValue | ConfigException.WrongType | ConfigException.Null wrong) {
      throw new ConfigException.Generic(wrong.getMessage() + ". To turn it off, write off", wrong);
    }
  }
}
