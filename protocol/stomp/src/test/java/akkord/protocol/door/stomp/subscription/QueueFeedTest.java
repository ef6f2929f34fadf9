package akkord.protocol.door.stomp.subscription;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueFeedTest implements Feed.Listener {

    private final List<String> calls = new ArrayList<>();
    private DeliveryListener listener;

    private final Subscription consumer = stub(Subscription.class, (method, arguments) -> {
        calls.add(arguments == null ? method : method + Arrays.toString(arguments));
        return completedFuture(null);
    });
    private final Queues queues = stub(Queues.class, (method, arguments) -> {
        listener = (DeliveryListener) arguments[2];
        return completedFuture(consumer);
    });
    private final CompletableFuture<QueueInfo> declared = new CompletableFuture<>();
    private final QueueFeed feed = new QueueFeed(queues, declared, key -> "/queue/q", 10, Runnable::run, null);

    @Test
    void theQueueDeliversMoreOnlyWhenAllMessagesAreTaken() {
        start();
        CompletionStage<?> taken = deliver(4, 5);

        assertThat(feed.poll().position().offset()).isEqualTo(4);
        assertThat(taken).isNotDone();
        assertThat(feed.poll().body().toStringUtf8()).isEqualTo("m5");
        assertThat(taken).isDone();
    }

    @Test
    void aCloseReleasesTheUnseenMessagesAlsoThoseThatWereDroppedForMemory() {
        start();
        deliver(4, 5, 6);
        feed.poll();
        listener.takeBack(ids -> calls.add("dropped " + ids));
        feed.close();
        listener.cancelled(new IllegalStateException());

        assertThat(calls)
                .containsExactly("available", "dropped [5, 6]", "prefetch[0]", "settle[[5, 6], RELEASE]", "close");
    }

    @Test
    void aFeedThatIsClosedWhileItStartsLeavesNoConsumer() {
        feed.start(this);
        feed.close();
        declared.complete(new QueueInfo("q", "q", QueueOptions.DURABLE));

        assertThat(calls).containsExactly("closeAndRelease");
    }

    @Override
    public void onAvailable() {
        calls.add("available");
    }

    @Override
    public void onFailed(Throwable reason) {
        calls.add("failed");
    }

    private void start() {
        declared.complete(new QueueInfo("q", "q", QueueOptions.DURABLE));
        feed.start(this);
    }

    private CompletionStage<?> deliver(long... ids) {
        return listener.deliver(
                consumer,
                LongStream.of(ids)
                        .mapToObj(id -> new QueueDelivery(id, 0, false, 0, QueueMessage.of(copyFromUtf8("m" + id))))
                        .toList());
    }

    private static <T> T stub(Class<T> type, BiFunction<String, Object[], Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer.apply(method.getName(), arguments)));
    }
}
