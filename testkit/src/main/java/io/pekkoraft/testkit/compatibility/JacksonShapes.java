package io.pekkoraft.testkit.compatibility;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.AnyGetterWriter;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.Enumeration;

/**
 * Asks Jackson how it writes a type, so that annotations, mix-ins and settings count. One instance
 * gives each type one shape, however many paths lead to it.
 */
final class JacksonShapes {
  /** Ends a generic type that grows with each level. */
  private static final int DEEPEST = 6;

  /** With these ids Jackson reads only the registered subtypes. Others can stand for any class. */
  private static final Set<JsonTypeInfo.Id> BY_NAME =
      EnumSet.of(JsonTypeInfo.Id.NAME, JsonTypeInfo.Id.SIMPLE_NAME, JsonTypeInfo.Id.DEDUCTION);

  private static final String SCALA_ENUMERATION =
      "com.fasterxml.jackson.module.scala.JsonScalaEnumeration";

  private final ObjectMapper mapper;
  private final SerializerProvider provider;
  private final DeserializationConfig reading;
  private final DeclaredClasses declared;
  private final boolean seesAll;

  /** The classes of the objects that contain the present type. */
  private final List<Class<?>> enclosing = new ArrayList<>();

  private final Map<JavaType, TypeShape> objects = new HashMap<>();

  /**
   * The annotations of a field can give a type other subtypes or constants than it has elsewhere.
   */
  private record Choice(JavaType type, String kind, List<String> names) {}

  private final Map<Choice, TypeShape> choices = new HashMap<>();
  private final Map<String, Class<?>> bySimpleName = new HashMap<>();

  JacksonShapes(ObjectMapper mapper, Format format) {
    this.mapper = mapper;
    provider = mapper.getSerializerProviderInstance();
    reading = mapper.getDeserializationConfig();
    declared = new DeclaredClasses(format);
    seesAll = format == Format.PRESENT;
  }

  TypeShape of(Class<?> type) {
    try {
      return ofExactly(mapper.constructType(type), null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private TypeShape named(String kind, Class<?> type) {
    String simple = type.getSimpleName().replaceAll("\\$$", ""); // a Scala object
    boolean isFirst = bySimpleName.computeIfAbsent(simple, _ -> type).equals(type);
    return new TypeShape(kind, isFirst ? simple : type.getName().replace('$', '.'));
  }

  /**
   * @param field the field that has or contains the type, whose annotations may name subtypes
   */
  private TypeShape ofDeclared(JavaType type, @Nullable BeanPropertyWriter field)
      throws IOException {
    TypeSerializer ids = type.getTypeHandler();
    if (ids == null && field != null && field.getType().equals(type)) {
      ids = field.getTypeSerializer();
    }
    if (ids == null) {
      ids = provider.findTypeSerializer(type);
    }
    return ids == null ? ofExactly(type, field) : ofSubtypes(type, ids, field);
  }

  private TypeShape ofSubtypes(
      JavaType type, TypeSerializer ids, @Nullable BeanPropertyWriter field) throws IOException {
    Class<?> raw = type.getRawClass();
    Stream<Class<?>> registered =
        mapper
            .getSubtypeResolver()
            .collectAndResolveSubtypesByClass(
                provider.getConfig(), field == null ? null : field.getMember(), type)
            .stream()
            .map(NamedType::getType);
    TypeIdResolver resolver = ids.getTypeIdResolver();
    Map<String, Class<?>> subtypes = new LinkedHashMap<>();
    for (Class<?> subtype :
        Stream.concat(Stream.of(raw), registered)
            .flatMap(declared::concrete)
            .filter(raw::isAssignableFrom)
            .toList()) {
      String id = resolver == null ? null : resolver.idFromValueAndType(null, subtype);
      subtypes.put(id == null ? subtype.getSimpleName() : id, subtype);
    }
    String by = Objects.toString(ids.getPropertyName(), String.valueOf(ids.getTypeInclusion()));
    Choice choice = new Choice(type, TypeShape.ONE_OF + by, List.copyOf(subtypes.keySet()));
    TypeShape known = choices.get(choice);
    if (known != null) {
      return known;
    }
    TypeShape shape = named(choice.kind(), raw);
    choices.put(choice, shape);
    boolean isOpen = resolver != null && !BY_NAME.contains(resolver.getMechanism());
    if (isOpen && !declared.leaves(raw).allMatch(DeclaredClasses::isConcrete)) {
      shape.unseen("it is not sealed, and Jackson stores any of its subtypes");
    }
    for (Map.Entry<String, Class<?>> subtype : subtypes.entrySet()) {
      JavaType exact = mapper.getTypeFactory().constructSpecializedType(type, subtype.getValue());
      put(shape, subtype.getKey(), ofExactly(exact, null));
    }
    return shape;
  }

  private TypeShape ofExactly(JavaType type, @Nullable BeanPropertyWriter field)
      throws IOException {
    if (type.isReferenceType()) { // an Optional is written as its value
      return ofDeclared(type.getReferencedType(), field);
    }
    if (type.isContainerType()) {
      return ofContainer(type, field);
    }
    if (type.isEnumType() && type.getRawClass().getEnumConstants() != null) {
      List<String> names = new ArrayList<>();
      for (Object constant : type.getRawClass().getEnumConstants()) {
        JsonNode written = written(constant, type, field);
        names.add(written.isTextual() ? written.textValue() : constant + "=" + written);
      }
      return ofConstants(type, names);
    }
    if (seesAll && type.hasRawClass(Enumeration.Value.class)) {
      return ofEnumeration(field);
    }
    if (seesAll
        && type.isTypeOrSubTypeOf(Map.Entry.class)
        && type.getRawClass().getName().startsWith("java.")) {
      return ofEntry(type.findSuperType(Map.Entry.class), field);
    }
    TypeShape known = objects.get(type);
    if (known != null) {
      return known;
    }
    if (Collections.frequency(enclosing, type.getRawClass()) >= DEEPEST) {
      return TypeShape.of(TypeShape.RECURSIVE);
    }
    enclosing.add(type.getRawClass());
    try {
      return ofClass(type);
    } finally {
      enclosing.removeLast();
    }
  }

  /** A field can store a constant in a form of its own, such as the ordinal. */
  private JsonNode written(Object constant, JavaType type, @Nullable BeanPropertyWriter field)
      throws IOException {
    if (!seesAll || field == null) {
      return mapper.valueToTree(constant);
    }
    JsonSerializer<Object> serializer =
        field.hasSerializer() && field.getType().equals(type)
            ? field.getSerializer()
            : provider.findValueSerializer(type, field);
    try (TokenBuffer buffer = new TokenBuffer(mapper, false)) {
      serializer.serialize(constant, buffer, provider);
      return mapper.readTree(buffer.asParser());
    }
  }

  private TypeShape ofConstants(JavaType type, List<String> names) {
    return choices.computeIfAbsent(
        new Choice(type, TypeShape.ENUM, names),
        _ -> {
          TypeShape shape = named(TypeShape.ENUM, type.getRawClass());
          names.forEach(name -> put(shape, name, TypeShape.of(TypeShape.CONSTANT)));
          return shape;
        });
  }

  /** The values of all enumerations have one class, so only an annotation says which it is. */
  private TypeShape ofEnumeration(@Nullable BeanPropertyWriter field) {
    try {
      Class<? extends Annotation> marker =
          mapper.getTypeFactory().findClass(SCALA_ENUMERATION).asSubclass(Annotation.class);
      Annotation annotation = field == null ? null : field.getAnnotation(marker);
      if (annotation != null) {
        Enumeration enumeration =
            ScalaTypes.enumerationOf((Class<?>) marker.getMethod("value").invoke(annotation));
        return ofConstants(
            mapper.constructType(enumeration.getClass()), ScalaTypes.valuesOf(enumeration));
      }
    } catch (ReflectiveOperationException e) {
      return TypeShape.of(TypeShape.UNKNOWN).unseen("its enumeration cannot be loaded: " + e);
    }
    return TypeShape.of(TypeShape.UNKNOWN).unseen("no @JsonScalaEnumeration names its values");
  }

  private TypeShape ofContainer(JavaType type, @Nullable BeanPropertyWriter field)
      throws IOException {
    if (type.hasRawClass(byte[].class)) {
      return TypeShape.of("bytes");
    }
    boolean isSet =
        type.isTypeOrSubTypeOf(Set.class) || type.isTypeOrSubTypeOf(scala.collection.Set.class);
    TypeShape shape =
        TypeShape.of(type.isMapLikeType() ? "map" : isSet ? TypeShape.SET : TypeShape.LIST);
    if (type.isMapLikeType()) {
      put(shape, TypeShape.KEY, ofExactly(type.getKeyType(), null));
    }
    put(shape, TypeShape.ELEMENT, ofDeclared(type.getContentType(), field));
    return shape;
  }

  private TypeShape ofEntry(JavaType entry, @Nullable BeanPropertyWriter field) throws IOException {
    TypeShape shape = TypeShape.of("entry");
    put(shape, TypeShape.KEY, ofExactly(entry.containedTypeOrUnknown(0), null));
    put(shape, TypeShape.ELEMENT, ofDeclared(entry.containedTypeOrUnknown(1), field));
    return shape;
  }

  private TypeShape ofClass(JavaType type) throws IOException {
    Class<?> raw = type.getRawClass();
    if (type.isPrimitive() || raw.getName().startsWith("java.")) {
      TypeShape shape = TypeShape.of(raw.getName().replace("java.lang.", ""));
      boolean isOpen =
          Set.<Class<?>>of(Object.class, Record.class, Enum.class).contains(raw)
              || (raw.isInterface() && raw != Path.class);
      return isOpen ? shape.unseen("it is declared as " + raw.getSimpleName()) : shape;
    }
    BeanDescription written = provider.getConfig().introspect(type);
    AnnotatedMember value = written.findJsonValueAccessor();
    if (value != null) {
      return ofDeclared(value.getType(), null);
    }
    JsonSerializer<?> serializer = provider.findValueSerializer(type);
    boolean hasNoFields = seesAll && serializer instanceof UnknownSerializer;
    if (!(serializer instanceof BeanSerializerBase) && !hasNoFields) {
      TypeShape shape = named(TypeShape.UNKNOWN, raw);
      return DeclaredClasses.isPlainValue(raw)
          ? shape
          : shape.unseen("it has a serializer of its own");
    }
    BeanDescription read = reading.introspect(type);
    JavaType created =
        reading
            .getAnnotationIntrospector()
            .refineDeserializationType(reading, read.getClassInfo(), type);
    if (!created.hasRawClass(raw)) { // @JsonDeserialize(as = ...)
      return ofExactly(created, null);
    }
    return ofObject(type, serializer, written, read);
  }

  private TypeShape ofObject(
      JavaType type, JsonSerializer<?> serializer, BeanDescription written, BeanDescription read)
      throws IOException {
    var ignored = reading.getDefaultPropertyIgnorals(type.getRawClass(), read.getClassInfo());
    boolean isStrict =
        reading.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            && (ignored == null || !ignored.getIgnoreUnknown());
    TypeShape shape =
        named(isStrict ? TypeShape.STRICT_OBJECT : TypeShape.OBJECT, type.getRawClass());
    objects.put(type, shape);
    Set<String> stored = storedFields(written, read);
    for (Iterator<PropertyWriter> all = serializer.properties(); all.hasNext(); ) {
      if (all.next() instanceof BeanPropertyWriter field
          && stored.contains(field.getName())
          && !(seesAll && field instanceof AnyGetterWriter)) {
        put(shape, field.getName(), ofDeclared(typeOf(field), field));
        if (field.willSuppressNulls()) {
          shape.omittedIfNull().add(plain(field.getName()));
        }
      }
    }
    AnnotatedMember others = seesAll ? written.findAnyGetter() : null;
    if (others != null) {
      put(shape, TypeShape.OTHER_FIELDS, ofDeclared(others.getType(), null));
    }
    if (shape.parts().isEmpty() && type.isAbstract()) {
      shape.unseen("it is abstract, and has no @JsonTypeInfo");
    } else if (reading.getAnnotationIntrospector().findDeserializer(read.getClassInfo()) != null) {
      shape.unseen("it has a deserializer of its own");
    }
    return shape;
  }

  /** The value of a getter without a field, a parameter or a builder is written, but never read. */
  private Set<String> storedFields(BeanDescription written, BeanDescription read) {
    List<BeanDescription> readers = new ArrayList<>(List.of(written, read));
    Class<?> builder = seesAll ? read.findPOJOBuilder() : null;
    if (builder != null) {
      readers.add(reading.introspectForBuilder(mapper.constructType(builder), read));
    }
    return readers.stream()
        .flatMap(reader -> reader.findProperties().stream())
        .filter(BeanPropertyDefinition::couldDeserialize)
        .map(BeanPropertyDefinition::getName)
        .collect(Collectors.toSet());
  }

  /** Applies a {@code @JsonDeserialize(as = ...)} or {@code contentAs} of the field. */
  private JavaType typeOf(BeanPropertyWriter field) throws JsonMappingException {
    JavaType type = Objects.requireNonNullElse(field.getSerializationType(), field.getType());
    return seesAll
        ? reading
            .getAnnotationIntrospector()
            .refineDeserializationType(reading, field.getMember(), type)
        : type;
  }

  private static void put(TypeShape shape, String name, TypeShape part) {
    shape.parts().put(plain(name), part);
  }

  /** Quotes a name that the file could not hold as it is. */
  private static String plain(String name) {
    String line = ValueLines.oneLine(name);
    return line.isEmpty() || !line.equals(line.strip()) ? '"' + line + '"' : line;
  }
}
