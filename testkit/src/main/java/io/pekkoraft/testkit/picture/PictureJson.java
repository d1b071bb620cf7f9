package io.pekkoraft.testkit.picture;

import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes compact JSON that is safe inside a {@code script} element. It escapes all characters that
 * a browser could read as an HTML tag, an HTML entity or a line break.
 */
final class PictureJson {
  private final StringBuilder out = new StringBuilder(1 << 16);
  private boolean first = true;
  private boolean newLine;

  PictureJson open(char bracket) {
    comma();
    out.append(bracket);
    first = true;
    return this;
  }

  PictureJson close(char bracket) {
    out.append(bracket);
    first = false;
    return this;
  }

  /** Starts the next value on a new line, to keep the HTML source readable. */
  PictureJson line() {
    newLine = true;
    return this;
  }

  PictureJson key(String name) {
    comma();
    string(name);
    out.append(':');
    first = true;
    return this;
  }

  PictureJson add(long number) {
    comma();
    out.append(number);
    return this;
  }

  /**
   * @param value a {@link Long}, a string or null
   */
  PictureJson add(@Nullable Object value) {
    if (value instanceof Long number) {
      return add(number.longValue());
    }
    comma();
    if (value == null) {
      out.append("null");
    } else {
      string(value.toString());
    }
    return this;
  }

  PictureJson addAll(List<String> strings) {
    open('[');
    strings.forEach(this::add);
    return close(']');
  }

  private void comma() {
    if (!first) {
      out.append(',');
    }
    first = false;
    if (newLine) {
      out.append('\n');
      newLine = false;
    }
  }

  private void string(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean plain =
          c >= ' ' && c < 127 && c != '"' && c != '\\' && c != '<' && c != '>' && c != '&';
      if (plain || (c > 160 && Character.isLetterOrDigit(c))) {
        out.append(c);
      } else {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    out.append('"');
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
