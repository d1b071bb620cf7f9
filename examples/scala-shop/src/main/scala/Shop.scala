import io.pekkoraft.cluster.PekkoRaft
import io.pekkoraft.replicated.{Command, Handlers, Query, Replicated, Update}
import org.apache.pekko.actor.typed.ActorSystem
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import scala.jdk.FutureConverters._

trait CborSerializable
final case class Stock(items: Map[String, Int]) extends CborSerializable
final case class Add(item: String, amount: Int) extends Command[Int] with CborSerializable
final case class Count(item: String) extends Query[Int] with CborSerializable

object Inventory extends Replicated[Stock]("inventory") {
  override def emptyState(): Stock = Stock(Map.empty)

  override def handlers(): Handlers[Stock] = newHandlers()
    .onCommand(classOf[Add], (stock: Stock, add: Add) => {
      val sum = stock.items.getOrElse(add.item, 0) + add.amount
      Update.of(Stock(stock.items.updated(add.item, sum)), sum)
    })
    .onQuery(classOf[Count], (stock: Stock, count: Count) => stock.items.getOrElse(count.item, 0))
}

object Shop {
  def main(args: Array[String]): Unit = {
    val system = ActorSystem[Nothing](Behaviors.empty, "shop")
    import system.executionContext

    val inventory = PekkoRaft.get(system).start(Inventory)
    val apples = for {
      _ <- inventory.ask(Add("apple", 5)).asScala
      count <- inventory.read(Count("apple")).asScala
    } yield count

    apples.onComplete { result =>
      println(s"apples: $result")
      system.terminate()
    }
  }
}
