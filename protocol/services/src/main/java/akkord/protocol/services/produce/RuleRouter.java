package akkord.protocol.services.produce;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.RoutingRule;
import akkord.protocol.config.RoutingRule.Partitions;
import com.google.protobuf.ByteString;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Applies one {@link RoutingRule} to records. It never refuses a record: one that lacks the routing value goes by its key. */
final class RuleRouter {

    private final RoutingRule rule;
    private final Function<LogRecord, @Nullable ByteString> valueOf;

    RuleRouter(RoutingRule rule) {
        this.rule = rule;
        this.valueOf = switch (rule.source()) {
            case KEY, ROUND_ROBIN -> LogRecord::key;
            case HEADER -> {
                ByteString name = ByteString.copyFromUtf8(rule.argument());
                yield record -> lastHeader(record, name);
            }
            case JSON -> {
                JsonField field = new JsonField(rule.argument());
                yield record -> field.in(record.valueOrEmpty());
            }
        };
    }

    /** @param turn a counter, which spreads the records that have nothing to hash */
    ToIntFunction<LogRecord> forRequest(int partitions, IntSupplier turn) {
        if (rule.source() == RoutingRule.Source.ROUND_ROBIN)
            return record -> Math.floorMod(turn.getAsInt(), partitions);
        Partitions all = new Partitions(0, partitions - 1);
        int keylessTurn = turn.getAsInt();
        return record -> partition(record, all, keylessTurn);
    }

    private int partition(LogRecord record, Partitions all, int keylessTurn) {
        ByteString value = valueOf.apply(record);
        Partitions listed = value == null ? null : rule.listed().get(value);
        if (listed != null) return byKey(record, listed, keylessTurn);
        Partitions others = rule.others() == null ? all : rule.others();
        return value == null ? byKey(record, others, keylessTurn) : byHash(value, others);
    }

    private static int byKey(LogRecord record, Partitions among, int keylessTurn) {
        if (record.key() != null) return byHash(record.keyOrEmpty(), among);
        return among.first() + Math.floorMod(scramble(keylessTurn), among.count());
    }

    /** With the plain counter, requests that alternate between two values would use only every second partition of each range. */
    private static int scramble(int turn) {
        return (int) (turn * 0x9E3779B97F4A7C15L >>> 40);
    }

    private static int byHash(ByteString value, Partitions among) {
        return among.first() + (among.count() == 1 ? 0 : PartitionHash.partition(value.toByteArray(), among.count()));
    }

    private static @Nullable ByteString lastHeader(LogRecord record, ByteString name) {
        for (int i = record.headers().size() - 1; i >= 0; i--) {
            RecordHeader header = record.headers().get(i);
            if (header.name().equals(name)) return header.value();
        }
        return null;
    }
}
