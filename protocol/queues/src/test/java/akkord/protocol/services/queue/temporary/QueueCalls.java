package akkord.protocol.services.queue.temporary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Simulated nodes for each test, and the calls that the tests make. */
class QueueCalls {

    SimulatedNodes nodes = new SimulatedNodes(1);

    /** A door's consumer, which keeps what it gets. */
    final class Inbox implements DeliveryListener {
        final List<QueueDelivery> deliveries = new ArrayList<>();
        CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        Subscription subscription;
        Refusal cancelled;

        @Override
        public CompletionStage<?> deliver(Subscription from, List<QueueDelivery> more) {
            deliveries.addAll(more);
            return written;
        }

        @Override
        public void cancelled(Throwable reason) {
            cancelled = GrpcStatuses.refusal(reason);
        }

        List<String> bodies() {
            nodes.settle();
            return deliveries.stream().map(QueueCalls::body).toList();
        }

        void settleLast(Outcome outcome) {
            nodes.await(subscription.settle(List.of(last().id()), outcome));
        }

        QueueDelivery last() {
            return deliveries.get(deliveries.size() - 1);
        }
    }

    static QueueOptions.Builder temporary() {
        return QueueOptions.builder().kind(QueueOptions.Kind.TEMPORARY);
    }

    static QueueMessage message(String body, RecordHeader... headers) {
        return QueueMessage.of(ByteString.copyFromUtf8(body), headers);
    }

    static String body(QueueDelivery delivery) {
        return delivery.message().body().toStringUtf8();
    }

    /** Declares the queue {@code q} on node 1, and returns a connection to node 2. */
    Queues declared(QueueOptions.Builder options) {
        nodes.await(nodes.connect(1).declare("q", options.build()));
        return nodes.connect(2);
    }

    void publish(Queues client, String... bodies) {
        nodes.await(client.publish(
                "q", Arrays.stream(bodies).map(QueueCalls::message).toList()));
    }

    Inbox consume(Queues client, int prefetch) {
        return consume(client, "q", ConsumeOptions.prefetch(prefetch));
    }

    Inbox consume(Queues client, String queue, ConsumeOptions options) {
        Inbox inbox = new Inbox();
        inbox.subscription = nodes.await(client.consume(queue, options, inbox));
        return inbox;
    }

    QueueCounts counts() {
        return nodes.await(nodes.connect(3).describe("q")).counts();
    }

    void assertRefused(CompletionStage<?> call, ErrorCode code, String sentence) {
        Throwable failure = catchThrowable(() -> nodes.await(call));
        assertThat(failure).as("the call's failure").isNotNull();
        Refusal refusal = GrpcStatuses.refusal(failure);
        assertThat(refusal.code()).as(refusal.message()).isEqualTo(code);
        assertThat(refusal.message()).contains(sentence);
    }
}
