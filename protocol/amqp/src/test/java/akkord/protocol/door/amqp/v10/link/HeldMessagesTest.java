package akkord.protocol.door.amqp.v10.link;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.Subscription;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {

    private final List<String> calls = new ArrayList<>();
    private final CompletableFuture<Void> durable = new CompletableFuture<>();
    private final Subscription consumer = (Subscription) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Subscription.class}, (proxy, method, arguments) -> {
                calls.add(method.getName() + Arrays.toString(arguments));
                return durable;
            });
    private final HeldMessages held = new HeldMessages(consumer, 10, 100);

    @Test
    void thePrefetchFallsBeforeAnAcknowledgementSoThatNoMessageExceedsTheCredit() {
        CompletableFuture<Void> settled = held.settle(7, Outcome.ACK);
        held.flush(9);

        assertThat(calls).containsExactly("prefetch[9]", "settle[[7], ACK]");
        assertThat(settled).isNotDone();
        durable.complete(null);
        assertThat(settled).isCompleted();
    }

    @Test
    void thePrefetchRisesAfterAReleaseAndOnlyToItsLimit() {
        held.settle(7, Outcome.RELEASE);
        held.flush(1L << 32);

        assertThat(calls).containsExactly("prefetch[9]", "settle[[7], RELEASE]", "prefetch[100]");
    }
}
