package akkord.protocol.door.kafka.produce;

import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.produce.ProduceTarget.Place;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.AppendResult.NotAppended;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the batches of topics that require schemas checked before they are routed. The checks run in parallel on other threads, and
 * one connection's batches for a partition are routed in the order in which they arrived. Event loop only.
 */
final class ValidatedBatches {

    private static final Logger LOG = LoggerFactory.getLogger(ValidatedBatches.class);
    private static final AttributeKey<Map<Place, Queue<Waiting>>> OF_CONNECTION =
            AttributeKey.valueOf("batches that are being validated");

    /** @param release frees the request's bytes */
    private record Waiting(
            Call call, SentBatch batch, CompletableFuture<Optional<NotAppended>> refusal, Runnable release) {}

    private final ProduceContext context;
    private final BatchRoute route;

    ValidatedBatches(ProduceContext context, BatchRoute route) {
        this.context = context;
        this.route = route;
    }

    void send(Call call, SentBatch batch) {
        String name = batch.to().name();
        TopicImage topic =
                name == null ? null : context.metadata().image().topics().get(name);
        SchemaValidation validation = topic == null ? null : SchemaValidation.of(topic.config());
        if (topic != null && validation != null)
            await(call, batch, context.validator().validate(topic.name(), validation, batch.bytes()));
        // The setting was removed while earlier batches were being checked.
        else if (areWaiting(call, batch.to().place()))
            await(call, batch, CompletableFuture.completedFuture(Optional.empty()));
        else route.send(call, batch);
    }

    private static boolean areWaiting(Call call, Place place) {
        return call.ofConnection().hasAttr(OF_CONNECTION) && queuesOf(call).containsKey(place);
    }

    private static Map<Place, Queue<Waiting>> queuesOf(Call call) {
        Attribute<Map<Place, Queue<Waiting>>> queues = call.ofConnection().attr(OF_CONNECTION);
        if (queues.get() == null) queues.set(new HashMap<>());
        return queues.get();
    }

    private void await(Call call, SentBatch batch, CompletableFuture<Optional<NotAppended>> refusal) {
        // A connection that is evicted or fails no longer counts these bytes, and the batch may outlast it.
        MemoryAccount account = context.memory().open(Pool.KAFKA_IN_FLIGHT);
        account.add(batch.bytes().remaining());
        Runnable releaseBytes = batch.answer().holdBytes();
        Waiting waiting = new Waiting(call, batch, refusal, () -> {
            releaseBytes.run();
            account.close();
        });
        batch.answer().asked();
        Map<Place, Queue<Waiting>> queues = queuesOf(call);
        Place place = batch.to().place();
        queues.computeIfAbsent(place, first -> new ArrayDeque<>()).add(waiting);
        refusal.whenComplete((result, impossible) -> {
            try {
                call.eventLoop().execute(() -> routeChecked(queues, place));
            } catch (RejectedExecutionException stopped) {
                call.hangUp("the node stops");
            }
        });
    }

    private void routeChecked(Map<Place, Queue<Waiting>> queues, Place place) {
        Queue<Waiting> queue = queues.get(place);
        if (queue == null) return;
        while (!queue.isEmpty() && queue.element().refusal().isDone()) settle(queue.remove());
        if (queue.isEmpty()) queues.remove(place, queue);
    }

    private void settle(Waiting waiting) {
        SentBatch batch = waiting.batch();
        try {
            Optional<NotAppended> refusal = waiting.refusal().join();
            if (refusal.isEmpty()) route.send(waiting.call(), batch);
            else if (refusal.get().why().code() == ErrorCode.NOT_ENOUGH_REPLICAS)
                route.send(waiting.call(), batch.refusedForNow(refusal.get().why()));
            else batch.refuse(refusal.get());
        } catch (RuntimeException fault) {
            LOG.error("a validated batch for {} could not be routed", batch.to().place(), fault);
            batch.refuse(Errors.UNKNOWN_SERVER_ERROR, "the batch could not be taken; the node's log says why");
        } finally {
            waiting.release().run();
            batch.answer().allAsked();
        }
    }
}
