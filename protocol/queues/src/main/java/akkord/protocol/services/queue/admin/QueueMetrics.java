package akkord.protocol.services.queue.admin;

import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.services.queue.QueueDescription;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The metrics of the durable queues whose partitions this node leads, and the sums over its temporary queues. Counting a durable
 * queue costs a request to its keeper, so a scrape refreshes a bounded number of them, the stalest first. Any thread.
 */
public final class QueueMetrics {

    private final int nodeId;
    private final MetadataCache metadata;
    private final Function<String, CompletionStage<QueueDescription>> describe;
    private final Supplier<CompletionStage<List<QueueCounts>>> temporary;
    private final int askedMax;
    private final long freshNanos;
    private final long answerMillis;
    private final Map<TopicId, Long> askedNanos = new HashMap<>();
    private final Map<TopicId, QueueDescription> known = new ConcurrentHashMap<>();

    /** @param settings the block {@code akkord.metrics} */
    public QueueMetrics(
            int nodeId,
            MetadataCache metadata,
            Function<String, CompletionStage<QueueDescription>> describe,
            Supplier<CompletionStage<List<QueueCounts>>> temporary,
            Config settings) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.describe = describe;
        this.temporary = temporary;
        this.askedMax = settings.getInt("queues-asked-max");
        this.freshNanos = settings.getDuration("lag-fresh-for").toNanos();
        this.answerMillis = settings.getDuration("answer-within").toMillis() / 2;
    }

    /** A queue that refuses the request is left out, and one that is late keeps its previous numbers. */
    public CompletionStage<List<Family>> report() {
        return refresh()
                .completeOnTimeout(null, answerMillis, TimeUnit.MILLISECONDS)
                .thenCombine(temporary.get(), (refreshed, here) -> {
                    List<Family> families = new ArrayList<>(durable(List.copyOf(known.values())));
                    families.addAll(temporary(here));
                    return families;
                });
    }

    private synchronized CompletableFuture<Void> refresh() {
        Map<TopicId, TopicImage> led = new HashMap<>();
        for (TopicImage topic : metadata.image().topics().values())
            if (topic.config().containsKey(QueueConfig.KEY)
                    && topic.partitions().get(0).leader() == nodeId) led.put(topic.id(), topic);
        askedNanos.keySet().retainAll(led.keySet());
        known.keySet().retainAll(led.keySet());
        long now = System.nanoTime();
        ToLongFunction<TopicImage> age =
                topic -> askedNanos.containsKey(topic.id()) ? now - askedNanos.get(topic.id()) : Long.MAX_VALUE;
        List<TopicImage> due = led.values().stream()
                .filter(topic -> age.applyAsLong(topic) >= freshNanos)
                .sorted(Comparator.comparingLong(age).reversed())
                .limit(askedMax)
                .toList();
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (TopicImage topic : due) {
            askedNanos.put(topic.id(), now);
            QueueConfig.of(topic)
                    .ifPresent(queue -> asked.add(describe.apply(queue.name())
                            .handle((described, failure) ->
                                    failure == null ? known.put(topic.id(), described) : known.remove(topic.id()))
                            .toCompletableFuture()));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new));
    }

    private static List<Family> durable(List<QueueDescription> queues) {
        return List.of(
                each(queues, "ready_messages", "Messages that wait for a consumer.", QueueCounts::ready),
                each(queues, "held_messages", "Messages that are delivered and not settled.", QueueCounts::held),
                each(queues, "delayed_messages", "Messages that wait for their time or a retry.", QueueCounts::delayed),
                each(
                        queues,
                        "pending_dead_letters",
                        "Dead letters that are not copied yet.",
                        QueueCounts::deadLettersDue),
                each(
                        queues,
                        "retained_messages",
                        "Offsets from the oldest unsettled message on.",
                        QueueCounts::retained),
                each(queues, "consumers", "Consumers.", QueueCounts::consumers),
                each(queues, "published_total", "Messages stored.", QueueCounts::publishedTotal),
                each(queues, "delivered_total", "Deliveries, also repeated ones.", QueueCounts::deliveredTotal),
                each(queues, "acknowledged_total", "Messages acknowledged.", QueueCounts::acknowledgedTotal),
                each(queues, "dead_total", "Messages rejected, expired, dropped or given up.", QueueCounts::deadTotal));
    }

    private static Family each(
            List<QueueDescription> queues, String name, String help, ToLongFunction<QueueCounts> value) {
        return Metric.named(name.endsWith("_total") ? Kind.COUNTER : Kind.GAUGE, "akkord_queue_" + name, help, "queue")
                .over(queues, queue -> List.of(queue.queue().name()), queue -> value.applyAsLong(queue.counts()));
    }

    /** Without a label for the name: generated names would make a new series for each request. */
    private static List<Family> temporary(List<QueueCounts> queues) {
        return List.of(
                sum(queues, "queues", "Temporary queues in this node's memory.", queue -> 1),
                sum(queues, "ready_messages", "Their ready messages.", QueueCounts::ready),
                sum(queues, "held_messages", "Their held messages.", QueueCounts::held),
                sum(queues, "delayed_messages", "Their delayed messages.", QueueCounts::delayed),
                sum(queues, "consumers", "Their consumers.", QueueCounts::consumers));
    }

    private static Family sum(List<QueueCounts> queues, String name, String help, ToLongFunction<QueueCounts> value) {
        return Metric.named(Kind.GAUGE, "akkord_temporary_" + name, help)
                .is((double) queues.stream().mapToLong(value).sum());
    }
}
