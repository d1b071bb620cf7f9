package io.pekkoraft.values;

import io.pekkoraft.log.ChainHash;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.BitSet;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.UUID;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import scala.Enumeration;
import scala.Option;
import scala.Product;
import scala.concurrent.duration.FiniteDuration;
import scala.math.ScalaNumber;

/**
 * Computes a 64-bit hash of a value's content. Equal values have equal digests in every process,
 * whatever their serializer, the JDK, the sharing of references or the order of a set or map.
 *
 * <p>The digest also survives the edits of a class that leave its stored data valid. An object's
 * digest is the sum of its fields, each under its {@linkplain StoredNames stored name}, so neither
 * their order nor the name of the class counts. A field that is null, zero, false or empty adds
 * nothing, so it can be introduced. A number counts by its value, and not by its type.
 *
 * <p>An object of a library that this class does not know adds nothing either, because its {@code
 * hashCode} and {@code toString} may depend on the process. Of a message of Protocol Buffers, the
 * bytes count, but not their order.
 *
 * <p>Members store and exchange digests, so a release must not change the digest of any value.
 */
public final class ValueDigest {
  /** The digest of every value that is too large or too deeply nested. */
  public static final long UNKNOWN = 0x756E6B6E6F776EL;

  /** The size above which no value is hashed. It bounds the time that a dense graph can take. */
  public static final long MAX_PARTS = 1 << 25;

  /** The size above which a reply is not hashed, because every command would take that time. */
  public static final long MAX_REPLY_PARTS = 1 << 20;

  private static final int MAX_DEPTH = 100;
  private static final int CHARS_PER_PART = 64;
  private static final int BYTES_PER_MESSAGE_PART = 16;
  private static final long BACK_REFERENCE = 0x6379636C65L;

  private final long mostParts;
  private long parts;
  private boolean isTooDeep;
  private boolean isOfSameObject;
  private @Nullable FieldDigests byField;

  private long filled;
  private long details;
  private long compared;

  /**
   * The digests of one object, which may be compared only with earlier ones of that object.
   *
   * @param content covers what members compare, the order of sets and maps, and the hash codes of
   *     the objects of unknown libraries
   * @param filled changes when a cache is filled, and whenever else a null gives way to a value
   * @param details covers the classes of all parts, and the parts that may be caches
   * @param compared the number of filled fields that may be caches, but that members compare
   */
  public record OfSameObject(long content, long filled, long details, long compared) {}

  /** An object whose fields are being hashed, and the objects that contain it. */
  private record Path(Object owner, @Nullable Path outer) {}

  /**
   * @param mostParts the size above which {@link #digest} gives up. Each element of a collection,
   *     each nested object that is not empty and every 64 characters count as one part
   */
  public ValueDigest(long mostParts) {
    this.mostParts = mostParts;
  }

  public static long of(@Nullable Object value) {
    return new ValueDigest(MAX_PARTS).digest(value);
  }

  /** Also reports the content of each field, and lets every order count that a class promises. */
  static long of(Object value, FieldDigests byField) {
    ValueDigest digest = new ValueDigest(MAX_PARTS);
    digest.byField = byField;
    return digest.digest(value);
  }

  /** Returns null if the value is too large or too deeply nested. */
  public static @Nullable OfSameObject ofSameObject(Object value) {
    ValueDigest digest = new ValueDigest(MAX_PARTS);
    digest.isOfSameObject = true;
    long content = digest.digest(value);
    return content == UNKNOWN
        ? null
        : new OfSameObject(content, digest.filled, digest.details, digest.compared);
  }

  /** Also hashes the name of the reply's class, which may be all that tells two replies apart. */
  public static long ofReply(Object reply) {
    if (reply instanceof Optional<?> optional && optional.isPresent()) {
      return mix(ofReply(optional.get()) + 1);
    } else if (reply instanceof StatusReply<?> status
        && status.isSuccess()
        && status.getValue() != null) {
      return mix(ofReply(status.getValue()) + 2);
    }
    return new ValueDigest(MAX_REPLY_PARTS).digestWithoutName(reply) + ofClassName(reply);
  }

  /** Returns the digest of the simple name of the value's class, or 0 for a library's class. */
  public static long ofClassName(Object value) {
    return ValueClass.of(value).isOpaque() ? 0 : ofText(value.getClass().getSimpleName());
  }

  /**
   * Like {@link #digest}, but the name of the value's own class never counts. So a class without
   * fields can get its first one.
   */
  public long digestWithoutName(Object value) {
    long digest = digest(value);
    return digest == UNKNOWN || ValueClass.of(value).isOpaque()
        ? digest
        : digest - StoredNames.ofClass(value).type();
  }

  /** Returns the digest, or {@link #UNKNOWN}. That choice also depends only on the content. */
  public long digest(@Nullable Object value) {
    long digest = digest(value, null, 0);
    return hasGivenUp() ? UNKNOWN : digest;
  }

  /** Returns the size of the value that was hashed. */
  public long parts() {
    return parts;
  }

  private boolean hasGivenUp() {
    return isTooDeep || parts > mostParts;
  }

  private long digest(@Nullable Object value, @Nullable Path path, int depth) {
    if (isOfSameObject && value != null) {
      filled++;
      addDetail(value.getClass().hashCode());
    }
    if (value == null || hasGivenUp()) {
      return 0;
    } else if (value instanceof String text) {
      parts += text.length() / CHARS_PER_PART;
      return ofText(text);
    } else if (value instanceof Number number && ValueClass.of(value).isOpaque()) {
      return ofNumber(number);
    } else if (value instanceof Boolean flag) {
      return flag ? mix(-1) + 1 : 0;
    } else if (value instanceof Enum<?> constant) {
      return StoredNames.of(constant);
    } else if (depth >= MAX_DEPTH) {
      isTooDeep = true;
      return 0;
    }
    StoredNames names = StoredNames.ofClass(value);
    return names.fields().isEmpty() || value instanceof Iterable || value instanceof Map
        ? ofOther(value, names, path, depth + 1)
        : ofFields(value, names, path, depth + 1);
  }

  @SuppressWarnings("ReferenceEquality")
  private long ofFields(Object value, StoredNames names, @Nullable Path outer, int depth) {
    for (Path path = outer; path != null; path = path.outer()) {
      if (path.owner() == value) {
        return BACK_REFERENCE;
      }
    }
    Path path = new Path(value, outer);
    long sum = names.type();
    for (StoredNames.Named field : names.fields()) {
      if (isOfSameObject ? !names.possibleCaches().contains(field.field()) : !field.isLazy()) {
        Object held = ValueClass.read(field.field(), value);
        Object counted = held == null && !isOfSameObject ? field.ifNull() : held;
        long content = ofField(counted, field.field(), path, depth);
        sum += content == 0 ? 0 : mix(field.name() + content);
        if (byField != null) {
          byField.add(field.field(), content);
        }
      }
    }
    if (byField != null) {
      for (Field cache : names.uncompared()) {
        byField.addCache(cache, digest(ValueClass.read(cache, value), path, depth));
      }
    }
    // A new field with a default fills an empty state, which must not change the state's size.
    parts += sum == 0 || depth == 1 ? 0 : 1;
    if (isOfSameObject) {
      addDetailsOfFields(value, names, path, depth);
    }
    return sum;
  }

  private void addDetailsOfFields(Object value, StoredNames names, Path path, int depth) {
    for (Field field : names.possibleCaches()) {
      parts++;
      long comparedBefore = compared;
      long content = digest(ValueClass.read(field, value), path, depth);
      StoredNames.Named named = names.compared(field).orElse(null);
      if (named == null) {
        compared = comparedBefore;
      } else if (content != 0 && !named.hasDefaultContent()) {
        compared++;
      }
      if (field.getType().isPrimitive()) {
        filled += content;
      } else {
        addDetail(content);
      }
    }
    if (names.fields().isEmpty()
        && names.possibleCaches().isEmpty()
        && ValueClass.of(value).hasEquals()) {
      addDetail(value.hashCode()); // the content may be in transient fields, as in a multimap
    }
  }

  /** Returns the content of an object whose fields cannot be read. */
  private long ofOpaqueSameObject(Object value, @Nullable Path path, int depth) {
    if (value instanceof AtomicReference<?> reference) {
      addDetail(digest(reference.get(), path, depth));
    } else if (!ValueClass.of(value).hasEquals() && ValueClass.of(value).hasToString()) {
      filled += ofText(value.toString()); // it may be a lazy value
    }
    return mix(value.hashCode());
  }

  private void addDetail(long detail) {
    details = mix(details + detail + 1);
  }

  private long ofField(@Nullable Object value, Field field, Path path, int depth) {
    // Such a field may come back from a snapshot as a list, whatever it held before.
    return !isOfSameObject
            && field.getType() == Collection.class
            && value instanceof Collection<?> elements
        ? ofElements(elements, false, path, depth + 1)
        : digest(value, path, depth);
  }

  @SuppressWarnings("JavaUtilDate") // the application has chosen that class
  private long ofOther(Object value, StoredNames names, @Nullable Path path, int depth) {
    if (value instanceof Map<?, ?> map) {
      return ofElements(map.entrySet(), false, path, depth);
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return mix(digest(entry.getKey(), path, depth) + 1) + digest(entry.getValue(), path, depth);
    } else if (value instanceof Collection<?> elements) {
      return ofElements(elements, isSequence(elements), path, depth);
    } else if (value instanceof Optional<?> optional) {
      return optional.isEmpty() ? 0 : present(digest(optional.get(), path, depth));
    } else if (value instanceof Option<?> option) {
      return option.isEmpty() ? 0 : present(digest(option.get(), path, depth));
    } else if (value instanceof StatusReply<?> reply) {
      return reply.isError() ? -1 : present(digest(reply.getValue(), path, depth));
    } else if (value.getClass().isArray()) {
      return ofArray(value, path, depth);
    } else if (ScalaValues.isCollection(value)) {
      return digest(ScalaValues.asJava(value), path, depth);
    } else if (value instanceof Product product && names.fields().isEmpty()) {
      return ofProduct(product, path, depth);
    } else if (value instanceof ZonedDateTime time) { // a serializer may turn "UTC" into "Z"
      return ofText(time.withZoneSameInstant(time.getZone().normalized()).toString());
    } else if (value instanceof Date date) {
      return mix(date.getTime());
    } else if (value instanceof FiniteDuration duration) {
      return mix(duration.toNanos());
    } else if (ValueClass.of(value).isOpaque()) {
      return hasStableText(value)
          ? ofText(value.toString())
          : isOfSameObject ? ofOpaqueSameObject(value, path, depth) : ofMessage(value);
    } else if (value instanceof Iterable<?> elements && isOwnKindOfCollection(value)) {
      // The fields of another library's collection may depend on the order of its changes.
      long sum = 0;
      for (var next = elements.iterator(); next.hasNext() && !hasGivenUp(); parts++) {
        sum += mix(digest(next.next(), path, depth) + 1);
      }
      return sum;
    }
    return ofFields(value, names, path, depth);
  }

  /**
   * Tells an iterable that arranges its elements itself from one that has further content, such as
   * a cart around a list, or a node of Jackson's tree.
   */
  private static boolean isOwnKindOfCollection(Object iterable) {
    ValueClass kind = ValueClass.of(iterable);
    return kind.hasEquals()
        && !(iterable instanceof Record)
        && !iterable.getClass().getName().startsWith("com.fasterxml.jackson.databind.node.")
        && StoredNames.ofClass(iterable).fields().stream()
            .map(named -> named.field().getType())
            .noneMatch(type ->
                Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
  }

  private static boolean isSequence(Collection<?> elements) {
    return elements instanceof List
        || (elements instanceof Queue
            && !(elements instanceof PriorityQueue || elements instanceof PriorityBlockingQueue));
  }

  /**
   * Hashes the bytes of a message of Protocol Buffers without their order, which depends on the
   * history of its maps. Returns 0 for any other object.
   */
  private long ofMessage(Object value) {
    ProtobufMessage message = ProtobufMessage.of(value);
    if (message == null) {
      return 0;
    }
    parts += message.size() / BYTES_PER_MESSAGE_PART;
    long sum = 0;
    for (byte one : hasGivenUp() ? new byte[0] : message.bytes()) {
      sum += mix(one + 129);
    }
    return sum;
  }

  private long ofElements(
      Collection<?> elements, boolean isOrdered, @Nullable Path path, int depth) {
    parts += elements.size();
    boolean hasOrder =
        isOrdered || isOfSameObject || (byField != null && elements instanceof SequencedCollection);
    long sum = 0;
    for (var next = elements.iterator(); !hasGivenUp() && next.hasNext(); ) {
      long element = digest(next.next(), path, depth) + 1;
      sum = hasOrder ? mix(sum + mix(element)) : sum + mix(element);
    }
    return sum;
  }

  private long ofArray(Object array, @Nullable Path path, int depth) {
    int length = Array.getLength(array);
    parts += array instanceof byte[] ? length / CHARS_PER_PART : length;
    if (array instanceof byte[] bytes) {
      return length == 0 || hasGivenUp() ? 0 : ChainHash.xxh64(bytes, 0, length, 0);
    }
    long sum = 0;
    for (int i = 0; i < length && !hasGivenUp(); i++) {
      sum = mix(sum + mix(digest(Array.get(array, i), path, depth) + 1));
    }
    return sum;
  }

  /** Hashes a tuple, an {@code Either} or a case object. */
  private long ofProduct(Product product, @Nullable Path path, int depth) {
    long sum = ofText(product.productPrefix());
    for (int i = 0; i < product.productArity(); i++) {
      sum = mix(sum + digest(product.productElement(i), path, depth));
    }
    return sum;
  }

  private static long present(long content) {
    return content == 0 ? 1 : content;
  }

  private static long ofNumber(Number number) {
    if (number instanceof BigDecimal
        || number instanceof BigInteger
        || number instanceof ScalaNumber) {
      BigDecimal exact = new BigDecimal(number.toString()).stripTrailingZeros();
      boolean isLong = exact.scale() <= 0 && exact.precision() - (long) exact.scale() < 19;
      return isLong ? mix(exact.longValue()) : ofText(exact.toString());
    }
    double real = number.doubleValue();
    long whole = number.longValue();
    return real == (double) whole ? mix(whole) : mix(mix(Double.doubleToLongBits(real)));
  }

  private static boolean hasStableText(Object value) {
    return value instanceof TemporalAccessor
        || value instanceof TemporalAmount
        || value instanceof ZoneId
        || value instanceof UUID
        || value instanceof Character
        || value instanceof CharSequence
        || value instanceof URI
        || value instanceof Currency
        || value instanceof Locale
        || value instanceof BitSet
        || value instanceof Enumeration.Value
        || (value instanceof OptionalInt some && some.isPresent())
        || (value instanceof OptionalLong any && any.isPresent())
        || (value instanceof AtomicBoolean flag && flag.get());
  }

  static long ofText(String text) {
    long hash = text.length();
    for (int i = 0; i < text.length(); i++) {
      hash = Long.rotateLeft((hash ^ text.charAt(i)) * 0x9E3779B97F4A7C15L, 29);
    }
    return mix(hash);
  }

  /** The finalizer of SplitMix64: a bijection that maps only 0 to 0. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
