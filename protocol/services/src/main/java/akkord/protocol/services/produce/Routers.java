package akkord.protocol.services.produce;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.config.RoutingRule;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.transaction.TransactionPosition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Gives each produce request the function that chooses its records' partitions. Thread-safe; the functions are not. */
final class Routers {

    /** The cache is cleared at this size, which it reaches only after many rules were replaced. */
    private static final int RULES_MAX = 2_000;

    private final Predicate<TopicPartition> isLedHere;
    private final KeylessTurns turns = new KeylessTurns();
    private final Map<RoutingSettings, RuleRouter> rules = new ConcurrentHashMap<>();

    Routers(Predicate<TopicPartition> isLedHere) {
        this.isLedHere = isLedHere;
    }

    ToIntFunction<LogRecord> of(TopicImage topic) {
        RoutingSettings settings = RoutingSettings.of(topic.config());
        int partitions = topic.partitions().size();
        if (settings.equals(RoutingSettings.DEFAULT)) return byKey(partitions, nextKeyless(topic));
        return byRule(settings, partitions, () -> turns.next(topic.id()));
    }

    /** Depends only on the position, so that a retry at any node yields the same batches. */
    ToIntFunction<LogRecord> of(TopicImage topic, TransactionPosition position) {
        RoutingSettings settings = position.routing(topic);
        int partitions = position.partitions(topic);
        if (settings.equals(RoutingSettings.DEFAULT)) return byKey(partitions, position.keyless(topic));
        return byRule(settings, partitions, new AtomicInteger(position.turn(topic))::getAndIncrement);
    }

    /** The most partitions that the records of one request are routed to. */
    static int partitionsMax(TopicImage topic, List<NewRecord> records) {
        boolean spreads = records.stream().anyMatch(NewRecord::hasKey)
                || !RoutingSettings.of(topic.config()).equals(RoutingSettings.DEFAULT);
        return spreads ? Math.min(records.size(), topic.partitions().size()) : 1;
    }

    private static ToIntFunction<LogRecord> byKey(int partitions, int keyless) {
        return record -> record.key() != null
                ? PartitionHash.partition(record.keyOrEmpty().toByteArray(), partitions)
                : keyless;
    }

    private ToIntFunction<LogRecord> byRule(RoutingSettings settings, int partitions, IntSupplier turn) {
        if (rules.size() >= RULES_MAX) rules.clear();
        return rules.computeIfAbsent(settings, text -> new RuleRouter(RoutingRule.parse(text)))
                .forRequest(partitions, turn);
    }

    /** The next partition in round-robin order, preferring those that this node leads. One request forms one batch. */
    private int nextKeyless(TopicImage topic) {
        int partitions = topic.partitions().size();
        int turn = turns.next(topic.id(), partitions);
        for (int i = 0; i < partitions; i++) {
            int candidate = (turn + i) % partitions;
            if (isLedHere.test(new TopicPartition(topic.name(), candidate))) return candidate;
        }
        return turn;
    }
}
