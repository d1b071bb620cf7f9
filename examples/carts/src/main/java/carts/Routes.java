package carts;

import io.pekkoraft.bootstrap.page.StatusPage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.http.javadsl.marshallers.jackson.Jackson;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.StringUnmarshallers;

/** The HTTP API. Every node answers for every cart and product, and has a status page. */
final class Routes extends AllDirectives {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,64}");

  private final ClusterSharding sharding;
  private final StatusPage page;

  Routes(ActorSystem<?> system) {
    sharding = ClusterSharding.get(system);
    page = StatusPage.of(system, List::of);
  }

  Route all() {
    ExceptionHandler timeouts =
        ExceptionHandler.newBuilder()
            .match(
                TimeoutException.class,
                timeout ->
                    complete(
                        StatusCodes.SERVICE_UNAVAILABLE,
                        "The request timed out. It is safe to repeat it.\n"))
            .build();
    return handleExceptions(
        timeouts,
        () ->
            concat(
                path("raft", () -> get(() -> handle(page::handle))),
                pathPrefix("carts", () -> name(this::cart)),
                pathPrefix("products", () -> name(this::product))));
  }

  private Route cart(String id) {
    EntityRef<Cart.Command> cart = sharding.entityRefFor(Cart.TYPE, id);
    return concat(
        pathEnd(() -> get(() -> json(cart.ask(Cart.Get::new, TIMEOUT)))),
        name(product -> pathEnd(() -> put(() -> quantity(n -> setQuantity(cart, product, n))))));
  }

  private Route setQuantity(EntityRef<Cart.Command> cart, String product, int quantity) {
    CompletionStage<Cart.Contents> contents =
        cart.ask(replyTo -> new Cart.SetQuantity(product, quantity, replyTo), TIMEOUT);
    return json(contents);
  }

  private Route product(String id) {
    EntityRef<Product.Command> product = sharding.entityRefFor(Product.TYPE, id);
    return pathEnd(() -> get(() -> json(product.ask(Product.Get::new, TIMEOUT))));
  }

  /** Takes the next segment of the path, which becomes a part of a persistence id. */
  private Route name(Function<String, Route> inner) {
    return pathPrefix(
        name ->
            NAME.matcher(name).matches()
                ? inner.apply(name)
                : refuse("A name has 1 to 64 ASCII letters, digits, hyphens or underscores."));
  }

  private Route quantity(Function<Integer, Route> inner) {
    return formField(
        StringUnmarshallers.INTEGER,
        "quantity",
        quantity ->
            quantity >= 0 ? inner.apply(quantity) : refuse("The quantity must be 0 or more."));
  }

  private <T> Route json(CompletionStage<T> reply) {
    return completeOKWithFuture(reply, Jackson.marshaller());
  }

  private Route refuse(String reason) {
    return complete(StatusCodes.BAD_REQUEST, reason + "\n");
  }
}
