package io.pekkoraft.edits;

import static io.pekkoraft.edits.Edit.harmful;
import static io.pekkoraft.edits.Edit.safe;

import java.util.List;

/** A released program, and the edits that its next release might have. */
final class Edits {
  static final String PROGRAM =
      """
      package myshop;

      import com.fasterxml.jackson.annotation.*;
      import io.pekkoraft.replicated.*;
      import java.util.*;

      public class Shop extends Replicated<Shop.State> {
        public interface Stored {}

        enum Size { SMALL, LARGE }
        enum Status { OPEN, PAID }

        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
        @JsonSubTypes({
          @JsonSubTypes.Type(value = Card.class, name = "card"),
          @JsonSubTypes.Type(value = Cash.class, name = "cash")})
        interface Payment {}
        record Card(String number) implements Payment {}
        record Cash(int coins) implements Payment {}
        record Address(String city) {}

        record Order(String id, int count, Size size, Address address, String note)
            implements Command<Receipt>, Stored {}
        record Pay(String id, Payment payment) implements Command<Long>, Stored {}
        record Forget(String id) implements Command<Integer>, Stored {}
        record Takings() implements Query<Long>, Stored {}
        record Receipt(String id, long price) implements Stored {}

        record Line(long price, Status status, String city) {
          Line with(Status next) { return new Line(price, next, city); }
        }
        record State(TreeMap<String, Line> lines, long takings) implements Stored {
          State with(String id, Line line, long paid) {
            TreeMap<String, Line> next = new TreeMap<>(lines);
            next.compute(id, (key, old) -> line);
            return new State(next, takings + paid);
          }
        }

        public Shop() { super("shop"); }

        protected State emptyState() { return new State(new TreeMap<>(), 0); }

        protected Handlers<State> handlers() {
          return newHandlers()
              .onCommand(Order.class, (state, c) -> order(state, c, 0))
              .onCommand(Pay.class, Shop::pay)
              .onCommand(Forget.class, Shop::forget)
              .onQuery(Takings.class, (state, query) -> state.takings());
        }

        static Update<State, Receipt> order(State state, Order c, long rebate) {
          long price = c.count() * (c.size() == Size.LARGE ? 5L : 3L) - rebate;
          Line line = new Line(price, Status.OPEN, c.address().city());
          return Update.of(state.with(c.id(), line, 0), new Receipt(c.id(), price));
        }

        static Update<State, Long> pay(State state, Pay c) {
          Line line = state.lines().get(c.id());
          if (line == null) { throw new IllegalArgumentException("no such order"); }
          return Update.of(state.with(c.id(), line.with(Status.PAID), line.price()), line.price());
        }

        static Update<State, Integer> forget(State state, Forget c) {
          State next = state.with(c.id(), null, 0);
          return Update.of(next, next.lines().size());
        }

        public static Replicated<?> shop() { return new Shop(); }

        public static List<Object> shopExamples() {
          return List.of(
              new Order("a", 2, Size.SMALL, new Address("Oslo"), "ring"),
              new Order("b", 7, Size.LARGE, new Address("Rome"), "knock"),
              new Pay("a", new Card("4111")),
              new Pay("b", new Cash(2)),
              new Pay("none", new Cash(1)),
              new Forget("a"));
        }

        record Add(long amount) implements Stored {}
        record Tally(long sum) implements Stored {}

        public static Replicated<?> tally() {
          return Replicated.of(
              "tally", new Tally(0), Add.class, (tally, c) -> new Tally(tally.sum() + c.amount()));
        }

        public static List<Object> tallyExamples() { return List.of(new Add(3), new Add(40)); }
      }
      """;

  private Edits() {}

  static Edit named(String name) {
    return all().stream().filter(edit -> edit.name().equals(name)).findFirst().orElseThrow();
  }

  static List<Edit> all() {
    return List.of(
        // Handlers
        harmful("a handler replies differently", "Forget")
            .replace("next.lines().size()", "state.lines().size()"),
        harmful("a handler changes only the state differently", "Pay")
            .replace("PAID), line.price())", "PAID), line.price() - 1)"),
        harmful("a new handler without fromVersion", "Order")
            .replace("order(state, c, 0)", "order(state, c, 1)"),
        safe("a new handler with fromVersion")
            .handle(".fromVersion(2).onCommand(Order.class, (state, c) -> order(state, c, 1))"),
        safe("a refactored handler")
            .replace("(c.size() == Size.LARGE ? 5L : 3L)", "priceOf(c.size())")
            .declare("static long priceOf(Size size) { return size != Size.LARGE ? 3 : 5; }"),
        safe("a reworded refusal").replace("no such order", "this order is unknown"),
        safe("a new query")
            .declare("record Open() implements Query<Integer>, Stored {}")
            .handle(".onQuery(Open.class, (state, query) -> state.lines().size())"),

        // Commands
        withRefund(harmful("a new command without fromVersion", "Refund"), "", "OPEN"),
        withRefund(safe("a new command with fromVersion"), ".fromVersion(2)", "OPEN"),
        harmful("a removed command", "Forget")
            .replace(".onCommand(Forget.class, Shop::forget)", "")
            .replace("new Forget(\"a\")", "new Pay(\"a\", new Cash(3))"),
        harmful("a renamed command class", "Forget").replace("Forget", "Archive"),
        safe("a renamed nested class").replace("Address", "Destination"),

        // Enums and subtypes
        harmful("a new enum constant in a command", "Size.MEDIUM")
            .replace("SMALL, LARGE", "SMALL, MEDIUM, LARGE")
            .send("new Order(\"c\", 1, Size.MEDIUM, new Address(\"Bern\"), \"wait\")"),
        harmful("a removed enum constant in a command", "Size.SMALL")
            .replace("SMALL, LARGE", "LARGE")
            .replace("Size.SMALL", "Size.LARGE"),
        safe("reordered enum constants")
            .replace("SMALL, LARGE", "LARGE, SMALL")
            .replace("OPEN, PAID", "PAID, OPEN"),
        withRefund(
                safe("a new enum constant in the state that version 2 sets"),
                ".fromVersion(2)",
                "REFUNDED")
            .replace("OPEN, PAID", "OPEN, PAID, REFUNDED"),
        harmful("a new subtype in a field of a command", "Payment.voucher")
            .declare("record Voucher(String code) implements Payment {}")
            .replace(
                "\"cash\")",
                "\"cash\"), @JsonSubTypes.Type(value = Voucher.class, name = \"voucher\")")
            .send("new Pay(\"b\", new Voucher(\"spring\"))"),
        safe("a renamed subtype that keeps its name in the data").replace("Card", "CreditCard"),

        // Types of fields
        harmful("an int of a command becomes a long", "Order.count")
            .replace("int count", "long count")
            .send("new Order(\"c\", 3_000_000_000L, Size.SMALL, new Address(\"Bern\"), \"\")"),
        harmful("a string of a command becomes a list", "Order.note")
            .replace("String note", "List<String> note")
            .replace("\"ring\"", "List.of(\"ring\")")
            .replace("\"knock\"", "List.of(\"knock\", \"twice\")"),

        // Added fields
        withDiscount(harmful("a new field of a command that version 1 uses", "Order.discount"))
            .replace("order(state, c, 0)", "order(state, c, c.discount())"),
        withDiscount(safe("a new field of a command that only version 2 uses"))
            .handle(
                ".fromVersion(2)"
                    + ".onCommand(Order.class, (state, c) -> order(state, c, c.discount()))"),
        withChanges(harmful("a new field of the state that version 1 changes", "\"changes\""), 0)
            .replace("paid, changes)", "paid, changes + 1)"),
        countedByVersion2(safe("a new field of the state that only version 2 changes"), 0),
        countedByVersion2(
            harmful("a new field of the state with a wrong value in emptyState", "\"changes\""), 1),
        harmful("a new field of a reply", "Receipt.count")
            .replace("String id, long price", "String id, long price, int count")
            .replace("new Receipt(c.id(), price)", "new Receipt(c.id(), price, c.count())"),
        withLast(harmful("a new field of the state of Replicated.of", "Tally.last"), ""),
        withLast(
            safe("a new field of the state of Replicated.of, with NON_NULL"),
            "@JsonInclude(JsonInclude.Include.NON_NULL)"),

        // Other changes of fields
        harmful("a renamed field of a command", "Order.count")
            .replace("int count", "int quantity")
            .replace("c.count()", "c.quantity()"),
        safe("a renamed field of a command, with JsonProperty")
            .replace("int count", "@JsonProperty(\"count\") int quantity")
            .replace("c.count()", "c.quantity()"),
        harmful("a removed field of the state", "Line.city")
            .replace("Status status, String city", "Status status")
            .replace("next, city)", "next)")
            .replace(", c.address().city())", ")"),
        safe("a removed field of a command that no handler uses")
            .replace(", String note", "")
            .replace(", \"ring\"", "")
            .replace(", \"knock\"", ""),
        safe("reordered fields of a command and of the state")
            .replace("String id, int count", "int count, String id")
            .replace("\"a\", 2", "2, \"a\"")
            .replace("\"b\", 7", "7, \"b\"")
            .replace("long price, Status status", "Status status, long price")
            .replace("price, next", "next, price")
            .replace("price, Status.OPEN", "Status.OPEN, price"),
        safe("reordered fields of a reply")
            .replace("String id, long price", "long price, String id")
            .replace("c.id(), price", "price, c.id()"),
        safe("a new method of a reply")
            .replace(
                "long price) implements Stored {}",
                "long price) implements Stored { long tax() { return price / 5; } }"),
        safe("a new handler of Replicated.of, with fromVersion")
            .ofTally()
            .replace(
                "c.amount()));",
                "c.amount())).fromVersion(2, Add.class, (tally, c) -> new Tally(c.amount()));"));
  }

  private static Edit withRefund(Edit edit, String version, String status) {
    return edit.declare(
            """
            record Refund(String id) implements Command<Long>, Stored {}

            static Update<State, Long> refund(State state, Refund c) {
              Line line = state.lines().get(c.id()).with(Status.%s);
              return Update.of(state.with(c.id(), line, -line.price()), line.price());
            }
            """
                .formatted(status))
        .handle(version + ".onCommand(Refund.class, Shop::refund)")
        .send("new Refund(\"b\")");
  }

  private static Edit withDiscount(Edit edit) {
    return edit.replace("String note", "String note, long discount")
        .replace("\"ring\"", "\"ring\", 0")
        .replace("\"knock\"", "\"knock\", 4");
  }

  private static Edit withChanges(Edit edit, int inEmptyState) {
    return edit.replace("long takings)", "long takings, long changes)")
        .replace("takings + paid)", "takings + paid, changes)")
        .replace("new TreeMap<>(), 0)", "new TreeMap<>(), 0, " + inEmptyState + ")");
  }

  private static Edit countedByVersion2(Edit edit, int inEmptyState) {
    return withChanges(edit, inEmptyState)
        .declare(
            "static State counted(State s) { return new State(s.lines, s.takings, s.changes + 1);"
                + " }")
        .handle(".fromVersion(2).onCommand(Forget.class, (state, c) -> forget(counted(state), c))");
  }

  private static Edit withLast(Edit edit, String annotation) {
    return edit.ofTally()
        .replace("Tally(long sum)", "Tally(long sum, " + annotation + " Long last)")
        .replace("new Tally(0)", "new Tally(0, null)")
        .replace(
            "c.amount()));",
            """
            c.amount(), null))
            .fromVersion(2, Add.class, (tally, c) -> new Tally(tally.sum() + c.amount(), c.amount()));
            """);
  }
}
