package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.KryoException;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * A serializer that writes each value as a {@link Frame}. Its identifier and manifest must never
 * change, because they are sent to other nodes and stored in journals.
 */
@InternalApi
public abstract class FrameSerializer extends SerializerWithStringManifest {
  private final int identifier;
  private final String manifest;
  private final byte magic;
  private final int version;
  private final String description;

  /**
   * @param version the only frame version that is accepted
   * @param description names the kind of value in error messages
   */
  protected FrameSerializer(
      int identifier, String manifest, char magic, int version, String description) {
    this.identifier = identifier;
    this.manifest = manifest;
    this.magic = (byte) magic;
    this.version = version;
    this.description = description;
  }

  /**
   * @throws IllegalArgumentException if {@code value} is of another type, or too large
   */
  protected abstract void write(Output output, Object value);

  protected abstract Object read(Input input);

  /** Returns the exception that {@link #write} throws for a value of an unsupported type. */
  protected final IllegalArgumentException notOne(Object value) {
    return new IllegalArgumentException("not a valid " + description + ": " + value.getClass());
  }

  @Override
  public final int identifier() {
    return identifier;
  }

  @Override
  public final String manifest(Object value) {
    return manifest;
  }

  /**
   * @throws IllegalArgumentException if {@code value} is of another type, or too large
   */
  @Override
  public final byte[] toBinary(Object value) {
    Output output = new Output(256, -1);
    Frame.begin(output, magic, version);
    write(output, value);
    Frame.seal(output);
    return output.toBytes();
  }

  /**
   * @throws MalformedBytesException if the bytes are not a valid result of {@link #toBinary}
   */
  @Override
  public final Object fromBinary(byte[] bytes, String sent) {
    try {
      Input input = new Input(bytes);
      Frame.open(input, description, magic, version, version);
      return read(input); // trailing bytes are fields of a later release, and are ignored
    } catch (MalformedBytesException malformed) {
      throw malformed;
    } catch (KryoException | IllegalArgumentException malformed) {
      throw new MalformedBytesException(description + ": " + malformed.getMessage(), malformed);
    }
  }
}
