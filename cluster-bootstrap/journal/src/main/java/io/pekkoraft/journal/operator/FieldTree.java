package io.pekkoraft.journal.operator;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The immutable content of an admin request or its answer: named strings, longs, booleans, lists
 * and nested trees. A missing field reads as empty, 0 or false, so a newer release can add fields
 * and still understand older nodes.
 */
public record FieldTree(Map<String, Object> fields) {
  static final FieldTree EMPTY = new FieldTree(Map.of());

  private static final int MAX_DEPTH = 8;

  /**
   * Returns a copy with one more field. If the value is an empty {@code Optional}, it returns this
   * tree unchanged.
   */
  public FieldTree with(String name, Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(present -> with(name, present)).orElse(this);
    }
    Map<String, Object> more = new TreeMap<>(fields);
    more.put(name, plain(Objects.requireNonNull(value, name)));
    return new FieldTree(Collections.unmodifiableMap(more));
  }

  private static Object plain(Object value) {
    if (value instanceof FieldTree tree) {
      return tree.fields;
    } else if (value instanceof Collection<?> items) {
      return items.stream().map(FieldTree::plain).toList();
    } else if (value instanceof Number number) {
      return number.longValue();
    }
    return value instanceof Boolean ? value : value.toString();
  }

  public <T> Optional<T> find(String name, Class<T> type) {
    return Optional.ofNullable(fields.get(name)).map(type::cast);
  }

  public String text(String name) {
    return find(name, String.class).orElse("");
  }

  public long number(String name) {
    return find(name, Long.class).orElse(0L);
  }

  public boolean flag(String name) {
    return find(name, Boolean.class).orElse(false);
  }

  public Optional<FieldTree> tree(String name) {
    return find(name, Object.class).map(FieldTree::of);
  }

  public List<String> texts(String name) {
    return list(name).stream().map(String.class::cast).toList();
  }

  public List<FieldTree> trees(String name) {
    return list(name).stream().map(FieldTree::of).toList();
  }

  private List<?> list(String name) {
    return (List<?>) fields.getOrDefault(name, List.of());
  }

  @SuppressWarnings("unchecked") // All maps in a tree have this type.
  private static FieldTree of(Object map) {
    return new FieldTree((Map<String, Object>) map);
  }

  byte[] encode() {
    FieldOutput out = new FieldOutput(256);
    write(fields, out);
    return out.toBytes();
  }

  private static void write(Object value, FieldOutput out) {
    if (value instanceof Map<?, ?> map) {
      out.putByte('m').putVarint(map.size());
      map.forEach((name, field) -> write(field, out.putText((String) name)));
    } else if (value instanceof List<?> items) {
      out.putByte('l').putVarint(items.size());
      items.forEach(item -> write(item, out));
    } else if (value instanceof Long number) {
      out.putByte('n').putLong(number);
    } else if (value instanceof Boolean flag) {
      out.putByte('f').putFlag(flag);
    } else {
      out.putByte('t').putText((String) value);
    }
  }

  static FieldTree decode(byte[] bytes) {
    if (read(new FieldInput(bytes), 0) instanceof Map<?, ?> map) {
      return of(map);
    }
    throw new IllegalArgumentException("the content has no fields");
  }

  private static Object read(FieldInput in, int depth) {
    if (depth > MAX_DEPTH) {
      throw new IllegalArgumentException("the content is nested too deeply");
    }
    return switch (in.getByte()) {
      case 'm' -> {
        Map<String, Object> map = new TreeMap<>();
        in.getList(it -> Map.entry(it.getText(), read(it, depth + 1)))
            .forEach(field -> map.put(field.getKey(), field.getValue()));
        yield Collections.unmodifiableMap(map);
      }
      case 'l' -> List.copyOf(in.getList(it -> read(it, depth + 1)));
      case 'n' -> in.getLong();
      case 'f' -> in.getFlag();
      case 't' -> in.getText();
      default -> throw new IllegalArgumentException("the type of a field is unknown");
    };
  }
}
