import io.pekkoraft.cluster.PekkoRaft
import io.pekkoraft.replicated.{Command, Handlers, Replicated, Update}
import org.apache.pekko.actor.typed.ActorSystem
import org.apache.pekko.actor.typed.scaladsl.Behaviors
import scala.util.Try

sealed trait Change extends Command[Int], CborSerializable
final case class Increase(amount: Int) extends Change
case object Increment extends Change

enum EnumChange extends Change:
  case Decrease(amount: Int)
  case Decrement

object Counter extends Replicated[Int]("counter"):
  override def emptyState(): Int = 0

  override def handlers(): Handlers[Int] = newHandlers().onCommand(classOf[Change], (count: Int, change: Change) => {
    val next = change match
      case Increase(amount)            => count + amount
      case Increment                   => count + 1
      case EnumChange.Decrease(amount) => count - amount
      case EnumChange.Decrement        => count - 1
    Update.of(next, next)
  })

/** Checks that case classes and case objects work, and that enum cases which Jackson cannot read back are refused. */
@main def CommandForms(): Unit =
  val system = ActorSystem[Nothing](Behaviors.empty, "shop")
  try
    val counter = PekkoRaft.get(system).start(Counter)
    def ask(change: Change): Int = counter.ask(change).toCompletableFuture.join()

    assert(ask(Increase(5)) == 5)
    for change <- Seq(EnumChange.Decrease(2), EnumChange.Decrement) do
      val result = Try(ask(change)).toString
      println(result)
      assert(result.contains("case class or case object"))
    println(s"count: ${ask(Increment)}")
  finally system.terminate()
