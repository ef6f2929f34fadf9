package akkord.protocol.metadata;

import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A topic's part in a mirror.
 *
 * @param sourceId the topic's id at the source; {@link TopicId#ZERO} if the source is older than Kafka 2.8
 * @param sinceMillis when the mirror created the topic, or took it over
 * @param stopped the partitions that copy nothing until an operator resumes them
 * @param discarding the partitions that may once discard the records in which they differ from the source
 * @param unconfirmed the partitions that were taken over with their records, and have not been found to agree with the source yet
 * @param unaudited the partitions that may have missed a tombstone, a marker or a divergence because the source has compacted, and whose
 *     keys have not been found to have the source's values since
 */
public record MirroredTopic(
        String mirror,
        TopicId sourceId,
        long sinceMillis,
        Phase phase,
        Map<Integer, Stop> stopped,
        Set<Integer> discarding,
        Set<Integer> unconfirmed,
        Set<Integer> unaudited) {

    /** The sender in the {@link akkord.protocol.domain.RequestNumber} of the offsets that mirrors commit for groups. */
    public static final long OFFSET_SENDER = 0x4d49_5252_4f52L;

    /** The keys by which a replica's assignment names the mirror, in the first and in the second phase. They are no settings. */
    public static final String MIRRORING_KEY = TopicSettings.MIRRORING_KEY;

    public static final String PROMOTING_KEY = "akkord.mirror.promoting";

    public enum Phase {
        MIRRORING,
        /** Nothing more is copied, and the leaders abort the open transactions. */
        PROMOTING,
        /** An ordinary topic, which the mirror leaves alone. */
        PROMOTED
    }

    /** @param offset the first offset that is affected */
    public record Stop(Cause cause, long offset) {

        /** The cause and the remedy, for an operator. */
        public String sentence() {
            return switch (cause) {
                case DIVERGED ->
                    "diverged: the records here from offset " + offset
                            + " on are not the source's; `akkord mirror resume --discard` replaces them";
                case UNCONFIRMED ->
                    "unconfirmed: the source has no record at offset " + offset
                            + " to compare, so the records here may not be its own;"
                            + " `akkord mirror resume --discard` copies the partition anew";
                case OVERTAKEN ->
                    "overtaken: the source has deleted the records from offset " + offset
                            + " on before they were copied; `akkord mirror resume --discard` continues at its first record";
                case MARKER_LOST ->
                    "the source has compacted away the end of the transaction at offset " + offset
                            + ", or may have, before it was copied; `akkord mirror resume --discard` copies the partition anew";
                case OUTDATED ->
                    "outdated: the key at offset " + offset
                            + " has another value at the source, which has compacted away the change before it was copied;"
                            + " `akkord mirror resume --discard` copies the partition anew";
                case RECREATED ->
                    "the source has deleted the topic and created another of its name;"
                            + " delete the topic here to copy the new one";
                case OLD_FORMAT ->
                    "the source's records at offset " + offset
                            + " have a message format from before Kafka 0.11, which cannot be mirrored";
                case UNUSABLE ->
                    "the source's batch at or after offset " + offset
                            + " is damaged, or too large for this node's heap or for akkord.mirror.response-size-max;"
                            + " `akkord mirror resume` tries again";
            };
        }
    }

    public enum Cause {
        DIVERGED,
        UNCONFIRMED,
        OVERTAKEN,
        MARKER_LOST,
        OUTDATED,
        RECREATED,
        OLD_FORMAT,
        UNUSABLE
    }

    public MirroredTopic {
        stopped = Map.copyOf(stopped);
        discarding = Set.copyOf(discarding);
        unconfirmed = Set.copyOf(unconfirmed);
        unaudited = Set.copyOf(unaudited);
    }

    public static MirroredTopic begin(String mirror, TopicId sourceId, long nowMillis) {
        return new MirroredTopic(mirror, sourceId, nowMillis, Phase.MIRRORING, Map.of(), Set.of(), Set.of(), Set.of());
    }

    public MirroredTopic withPhase(Phase next) {
        return new MirroredTopic(mirror, sourceId, sinceMillis, next, Map.of(), Set.of(), Set.of(), Set.of());
    }

    public MirroredTopic withPartitions(Map<Integer, Stop> newStopped, Set<Integer> newDiscarding) {
        return new MirroredTopic(
                mirror, sourceId, sinceMillis, phase, newStopped, newDiscarding, unconfirmed, unaudited);
    }

    public MirroredTopic withUnconfirmed(Set<Integer> partitions) {
        return new MirroredTopic(mirror, sourceId, sinceMillis, phase, stopped, discarding, partitions, unaudited);
    }

    public MirroredTopic withUnaudited(Set<Integer> partitions) {
        return new MirroredTopic(mirror, sourceId, sinceMillis, phase, stopped, discarding, unconfirmed, partitions);
    }

    /** Why a producer may not write to the partition, by the settings of its assignment; null if it may. */
    public static @Nullable Refusal refusalOfWrite(String topic, Map<String, String> assigned) {
        if (assigned.containsKey(PROMOTING_KEY))
            return new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "topic " + topic + " is being promoted; try again");
        String mirror = assigned.get(MIRRORING_KEY);
        if (mirror == null) return null;
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "topic " + topic + " is read-only, because mirror " + mirror + " copies it from another cluster:"
                        + " write there, or run `akkord mirror promote " + mirror + "`");
    }
}
