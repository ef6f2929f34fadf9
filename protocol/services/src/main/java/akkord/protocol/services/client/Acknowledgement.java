package akkord.protocol.services.client;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.share.AckType;

/** The outcome of delivered records of one partition, from {@code firstOffset} to {@code lastOffset} inclusive. */
public record Acknowledgement(TopicPartition partition, long firstOffset, long lastOffset, AckType type) {

    public Acknowledgement {
        if (type == AckType.GAP) throw new IllegalArgumentException("a delivered record is not a gap");
    }
}
