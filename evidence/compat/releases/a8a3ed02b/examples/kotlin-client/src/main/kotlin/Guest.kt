import dev.starling.encoding.Multiaddr
import dev.starling.http.PeerHttpClient
import dev.starling.http.PeerHttpRequest
import dev.starling.net.RealWorld
import dev.starling.peer.Peer
import dev.starling.peer.PeerException
import dev.starling.peer.Pending
import dev.starling.rpc.RpcCodec
import dev.starling.rpc.RpcException
import dev.starling.rpc.RpcMethod
import java.time.Duration
import kotlin.system.exitProcess
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.future.await
import kotlinx.coroutines.runInterruptible
import kotlinx.coroutines.withTimeoutOrNull

val ORDER: RpcMethod<String, String> = RpcMethod.of("/kitchen/order/1.0.0", RpcCodec.text(), RpcCodec.text())
val TIMEOUT: Duration = Duration.ofMinutes(1)

/** Suspends until the result is there. Cancelling the coroutine cancels the operation, also at the server. */
suspend fun <T : Any> Pending<T>.await(): T = toCompletableFuture().await()

/** Runs a call that has only a blocking form. Cancelling the coroutine interrupts it, and does not fail the parent. */
suspend fun <T : Any> blocking(call: () -> T): T = runInterruptible(Dispatchers.IO) { PeerException.interruptibly(call) }

/** A client of the service in `examples/spring-service`. */
suspend fun main(arguments: Array<String>) {
    if (arguments.size != 1) {
        System.err.println("usage: java -jar kotlin-client.jar ADDRESS")
        exitProcess(2)
    }
    RealWorld.open().use { world -> visit(world.peer {}, Multiaddr.parse(arguments[0])) }
}

suspend fun visit(peer: Peer, kitchen: Multiaddr) = coroutineScope {
    suspend fun order(dish: String) = ORDER.callAsync(peer, kitchen, dish, TIMEOUT).await()

    println("connected to " + peer.connectAsync(kitchen, TIMEOUT).await().remote())
    PeerHttpClient.on(peer).sendAsync(PeerHttpRequest.to(kitchen, "/menu")).await().use { response ->
        println("menu: " + blocking(response::text))
    }
    println("breakfast: " + listOf("tea", "toast").map { async { order(it) } }.awaitAll())
    try {
        order("pizza")
    } catch (e: RpcException) {
        println("pizza: " + e.code())
    }

    // A roast takes hours. Both orders are cancelled, the kitchen stops cooking, and this scope continues.
    val awaited = async { withTimeoutOrNull(2.seconds) { order("roast") } }
    val blocked = async { withTimeoutOrNull(2.seconds) { blocking { ORDER.call(peer, kitchen, "roast", TIMEOUT) } } }
    println("roasts: " + awaitAll(awaited, blocked))

    // The soup arrives even if the service gets SIGTERM while it cooks.
    println("dinner: " + order("soup"))
}
