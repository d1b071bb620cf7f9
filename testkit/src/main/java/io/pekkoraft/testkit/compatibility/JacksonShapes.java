package io.pekkoraft.testkit.compatibility;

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
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks Jackson how it writes a type, so that annotations, mix-ins and settings count. */
final class JacksonShapes {
  /** Ends a generic type that grows with each level. */
  private static final int DEEPEST = 32;

  private final ObjectMapper mapper;
  private final SerializerProvider provider;

  /** The objects that contain the present type. */
  private final List<JavaType> enclosing = new ArrayList<>();

  /** The supertypes that contain it. Listing n subtypes again at each level takes n! lines. */
  private final Set<JavaType> enclosingChoices = new HashSet<>();

  private final Map<String, Class<?>> bySimpleName = new HashMap<>();

  private JacksonShapes(ObjectMapper mapper) {
    this.mapper = mapper;
    provider = mapper.getSerializerProviderInstance();
  }

  static TypeShape of(ObjectMapper mapper, Class<?> type) {
    try {
      return new JacksonShapes(mapper).ofExactly(mapper.constructType(type), null);
    } catch (JsonMappingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private TypeShape named(String kind, JavaType type) {
    Class<?> raw = type.getRawClass();
    boolean isFirst = bySimpleName.computeIfAbsent(raw.getSimpleName(), unused -> raw).equals(raw);
    String name = isFirst ? raw.getSimpleName() : raw.getName().replace('$', '.');
    return new TypeShape(kind, new TreeMap<>(), name, false);
  }

  /**
   * @param field the field that has or contains the type, whose annotations may name subtypes
   */
  private TypeShape ofDeclared(JavaType type, @Nullable BeanPropertyWriter field)
      throws JsonMappingException {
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
      JavaType type, TypeSerializer ids, @Nullable BeanPropertyWriter field)
      throws JsonMappingException {
    if (!enclosingChoices.add(type)) {
      return named(TypeShape.RECURSIVE, type);
    }
    String by = Objects.toString(ids.getPropertyName(), String.valueOf(ids.getTypeInclusion()));
    TypeShape shape = named(TypeShape.ONE_OF + by, type);
    Stream<Class<?>> registered =
        mapper
            .getSubtypeResolver()
            .collectAndResolveSubtypesByClass(
                provider.getConfig(), field == null ? null : field.getMember(), type)
            .stream()
            .map(NamedType::getType);
    List<Class<?>> subtypes =
        Stream.concat(Stream.of(type.getRawClass()), registered)
            .flatMap(DeclaredClasses::concrete)
            .filter(type.getRawClass()::isAssignableFrom)
            .toList();
    TypeIdResolver resolver = ids.getTypeIdResolver();
    for (Class<?> subtype : subtypes) {
      String id = resolver == null ? null : resolver.idFromValueAndType(null, subtype);
      JavaType exact = mapper.getTypeFactory().constructSpecializedType(type, subtype);
      put(shape, id == null ? subtype.getSimpleName() : id, ofExactly(exact, null));
    }
    enclosingChoices.remove(type);
    return shape;
  }

  private TypeShape ofExactly(JavaType type, @Nullable BeanPropertyWriter field)
      throws JsonMappingException {
    if (type.isReferenceType()) { // an Optional is written as its value
      return ofDeclared(type.getReferencedType(), field);
    }
    if (type.isContainerType()) {
      return ofContainer(type, field);
    }
    if (type.isEnumType() && type.getRawClass().getEnumConstants() != null) {
      TypeShape shape = named(TypeShape.ENUM, type);
      for (Object constant : type.getRawClass().getEnumConstants()) {
        JsonNode written = mapper.valueToTree(constant);
        String name = written.isTextual() ? written.textValue() : constant + "=" + written;
        put(shape, name, TypeShape.of(TypeShape.CONSTANT));
      }
      return shape;
    }
    if (enclosing.contains(type) || enclosing.size() > DEEPEST) {
      return named(TypeShape.RECURSIVE, type);
    }
    enclosing.add(type);
    try {
      return ofClass(type);
    } finally {
      enclosing.remove(type);
    }
  }

  private TypeShape ofContainer(JavaType type, @Nullable BeanPropertyWriter field)
      throws JsonMappingException {
    if (type.hasRawClass(byte[].class)) {
      return TypeShape.of("bytes");
    }
    boolean isSet =
        type.isTypeOrSubTypeOf(Set.class) || type.isTypeOrSubTypeOf(scala.collection.Set.class);
    TypeShape shape =
        named(type.isMapLikeType() ? "map" : isSet ? TypeShape.SET : TypeShape.LIST, type);
    if (type.isMapLikeType()) {
      put(shape, TypeShape.KEY, ofExactly(type.getKeyType(), null));
    }
    put(shape, TypeShape.ELEMENT, ofDeclared(type.getContentType(), field));
    return shape;
  }

  private TypeShape ofClass(JavaType type) throws JsonMappingException {
    String name = type.getRawClass().getName();
    if (type.isPrimitive() || name.startsWith("java.")) {
      return TypeShape.of(name.replace("java.lang.", ""));
    }
    BeanDescription written = provider.getConfig().introspect(type);
    AnnotatedMember value = written.findJsonValueAccessor();
    if (value != null) {
      return ofDeclared(value.getType(), null);
    }
    JsonSerializer<?> serializer = provider.findValueSerializer(type);
    if (!(serializer instanceof BeanSerializerBase)) {
      return TypeShape.of(TypeShape.UNKNOWN);
    }
    DeserializationConfig config = mapper.getDeserializationConfig();
    BeanDescription read = config.introspect(type);
    JavaType created =
        config
            .getAnnotationIntrospector()
            .refineDeserializationType(config, read.getClassInfo(), type);
    if (!created.hasRawClass(type.getRawClass())) { // @JsonDeserialize(as = ...)
      return ofExactly(created, null);
    }
    var ignored = config.getDefaultPropertyIgnorals(type.getRawClass(), read.getClassInfo());
    boolean isStrict =
        config.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            && (ignored == null || !ignored.getIgnoreUnknown());
    // The value of a getter without a field is written, but nothing reads it.
    Set<String> stored =
        Stream.concat(written.findProperties().stream(), read.findProperties().stream())
            .filter(BeanPropertyDefinition::couldDeserialize)
            .map(BeanPropertyDefinition::getName)
            .collect(Collectors.toSet());
    TypeShape shape = named(isStrict ? TypeShape.STRICT_OBJECT : TypeShape.OBJECT, type);
    for (Iterator<PropertyWriter> all = serializer.properties(); all.hasNext(); ) {
      if (all.next() instanceof BeanPropertyWriter field && stored.contains(field.getName())) {
        TypeShape part =
            ofDeclared(
                Objects.requireNonNullElse(field.getSerializationType(), field.getType()), field);
        put(
            shape,
            field.getName(),
            new TypeShape(part.kind(), part.parts(), part.className(), field.willSuppressNulls()));
      }
    }
    return shape;
  }

  /** Quotes a name that the file could not hold as it is. */
  private static void put(TypeShape shape, String name, TypeShape part) {
    String line = RecordedValue.oneLine(name);
    shape.parts().put(line.isEmpty() || !line.equals(line.strip()) ? '"' + line + '"' : line, part);
  }
}
