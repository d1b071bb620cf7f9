package io.pekkoraft.testkit.purity;

import io.pekkoraft.testkit.purity.Impurity.Kind;
import java.lang.reflect.Modifier;
import java.text.DecimalFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Knows the methods of the JDK and of Scala whose results differ between processes. */
final class ImpureCalls {
  private record Rule(Kind kind, Pattern signature) {
    Rule(Kind kind, String... signatures) {
      this(kind, Pattern.compile(String.join("|", signatures)));
    }
  }

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              Kind.CLOCK,
              "java.time.[\\w.]+\\.(now|dateNow)\\(.*",
              "java.time.(Clock|InstantSource)\\.(instant|millis)\\(\\)",
              "java.lang.System\\.(currentTimeMillis|nanoTime)\\(\\)",
              "java.util.(Date|GregorianCalendar)\\.<init>\\(\\)",
              "scala.concurrent.duration.\\w+\\$?\\.(now|fromNow|timeLeft|isOverdue)\\(\\)"),
          new Rule(
              Kind.CHANCE,
              "java.util.UUID\\.randomUUID\\(\\)",
              "(java.lang.(Strict)?Math|scala.math.package\\$)\\.random\\(\\)",
              "(java|scala).util.(Splittable)?Random\\.<init>\\(\\)",
              "java.util.concurrent.ThreadLocalRandom\\.current\\(\\)",
              "java.util.random.RandomGenerator\\.(of|getDefault)\\(.*",
              "java.security.SecureRandom\\.(<init>|getInstance\\w*)\\(.*",
              "java.util.Collections\\.shuffle\\(List\\)",
              "scala.util.Random\\$\\..*"),
          new Rule(
              Kind.LOCALE,
              "java.util.Locale\\.getDefault\\(.*",
              "java.lang.String\\.to(Upper|Lower)Case\\(\\)",
              "java.text.(NumberFormat|DecimalFormat|Collator)\\.get\\w*Instance\\(\\)",
              "java.text.DecimalFormat\\.<init>\\((String)?\\)",
              "java.time.format.DateTimeFormatter\\.ofLocalized.*"),
          new Rule(
              Kind.ZONE,
              "java.time.Zone(Id|Offset)\\.systemDefault\\(\\)",
              "java.util.Date\\.toString\\(\\)",
              "java.util.TimeZone\\.getDefault\\(\\)",
              "java.sql.(Timestamp|Date)\\.(valueOf|toLocalDate(Time)?)\\(.*"),
          new Rule(Kind.ENVIRONMENT, "java.lang.System\\.get(env|Property)\\(.*"),
          new Rule(Kind.IDENTITY, "java.lang.System\\.identityHashCode\\(.*"));

  /** These are in the default zone until they are given another. */
  private static final Pattern WITH_DEFAULT_ZONE =
      Pattern.compile(
          "java.text.SimpleDateFormat\\.<init>.*|java.util.Calendar\\.getInstance\\(\\)");

  private static final Pattern FORMAT =
      Pattern.compile("java.lang.String\\.format(ted)?\\((?!L).*");

  /** A fraction, a grouped number or a date. A plain %d is the same in nearly all locales. */
  private static final Pattern LOCAL_NUMBER =
      Pattern.compile("%[\\d$<#+ (-]*(,[\\d.]*[df]|(\\.[1-9]\\d*)?[feEgG]|[tT][aAbBhpcr])");

  /** The name of a month or a day, or AM and PM. */
  private static final Pattern LOCAL_WORD = Pattern.compile("MMM|LLL|[Ea]");

  private ImpureCalls() {}

  static @Nullable Impurity of(Call call, Heap heap) {
    Kind kind = kindOf(call, heap);
    return kind == null ? null : heap.accepted.unlessAccepted(call.impurity(kind));
  }

  private static @Nullable Kind kindOf(Call call, Heap heap) {
    String signature = call.signature();
    for (Rule rule : RULES) {
      if (rule.signature().matcher(signature).matches()) {
        return isFixed(call) ? null : rule.kind();
      }
    }
    if (WITH_DEFAULT_ZONE.matcher(signature).matches()) {
      return call.site().run().method.calls("setTimeZone") ? null : Kind.ZONE;
    } else if (FORMAT.matcher(signature).matches()) {
      return hasText(call, "%%", LOCAL_NUMBER) ? Kind.LOCALE : null;
    } else if (signature.equals("java.time.format.DateTimeFormatter.ofPattern(String)")) {
      return hasText(call, "'[^']*'", LOCAL_WORD) ? Kind.LOCALE : null;
    } else if (signature.equals("java.text.MessageFormat.format(String,Object[])")) {
      // A method that boxes no number is taken to insert only texts.
      return call.site().run().method.calls("valueOf") ? Kind.LOCALE : null;
    } else if (signature.equals("java.util.Objects.hash(Object[])")) {
      return hasIdentityHash(heap.contents(call.operands().getFirst())) ? Kind.IDENTITY : null;
    } else if (call.name().equals("hashCode") && call.operands().size() == 1) {
      boolean isOfEnum = call.hasReceiver() && Enum.class.isAssignableFrom(call.owner());
      return isOfEnum || hasIdentityHash(call.operands().getFirst()) ? Kind.IDENTITY : null;
    }
    return null;
  }

  /** Returns whether the call reads a fixed clock, or its method replaces the default. */
  private static boolean isFixed(Call call) {
    MethodCode method = call.site().run().method;
    if (call.isConstructor()) {
      return (call.owner() == Random.class && method.calls("setSeed"))
          || (call.owner() == DecimalFormat.class && method.calls("setDecimalFormatSymbols"));
    }
    List<Instance> clocks = Value.anyOf(call.operands()).instances();
    return !clocks.isEmpty() && clocks.stream().allMatch(one -> one.madeBy.equals("fixed"));
  }

  private static boolean hasText(Call call, String quoted, Pattern part) {
    return call.operands().getFirst().all(String.class).stream()
        .anyMatch(text -> part.matcher(text.replaceAll(quoted, "")).find());
  }

  static boolean hasIdentityHash(Value value) {
    return value.instances().stream()
        .anyMatch(one -> one.type != null && hasIdentityHash(one.type, one.isExact, 0));
  }

  private static boolean hasIdentityHash(Class<?> type, boolean isExact, int depth) {
    if (type.isPrimitive() || type.isInterface() || type.isArray()) {
      return false;
    }
    try {
      var method = type.getMethod("hashCode");
      if (type.isRecord() && Modifier.isFinal(method.getModifiers())) { // the generated one
        return depth < 3
            && Arrays.stream(type.getRecordComponents())
                .anyMatch(part -> hasIdentityHash(part.getType(), false, depth + 1));
      }
      return method.getDeclaringClass() == Enum.class
          || (method.getDeclaringClass() == Object.class
              && (isExact || Modifier.isFinal(type.getModifiers())));
    } catch (NoSuchMethodException | LinkageError _) {
      return false;
    }
  }
}
