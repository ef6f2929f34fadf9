package akkord.protocol.services.consume;

import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.share.AcquiredOffsets;
import akkord.protocol.share.ShareReply.AcquiredRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of a fetch response that a member has acquired.
 *
 * @param counts the delivery counts of exactly these records
 */
record AcquiredRecords(List<FetchedRecord> records, List<DeliveryCount> counts, AcquiredOffsets offsets) {

    /**
     * @param ranges in the order of their offsets
     * @param read from the first of them on; it may hold records of other members
     */
    static AcquiredRecords of(List<AcquiredRange> ranges, PartitionRecords read) {
        AcquiredOffsets.Found found = new AcquiredOffsets.Found();
        for (FetchedRecord record : read.getRecordsList()) found.add(record.getOffset(), record.getOffset());
        AcquiredOffsets offsets = AcquiredOffsets.of(ranges, found.ranges(), read.getNextOffset());
        List<FetchedRecord> records = new ArrayList<>();
        List<DeliveryCount> counts = new ArrayList<>();
        int at = 0;
        for (AcquiredRange range : offsets.delivered()) {
            for (; at < read.getRecordsCount() && read.getRecords(at).getOffset() <= range.lastOffset(); at++)
                if (read.getRecords(at).getOffset() >= range.firstOffset()) records.add(read.getRecords(at));
            counts.add(DeliveryCount.newBuilder()
                    .setTopic(read.getTopic())
                    .setPartition(read.getPartition())
                    .setFirstOffset(range.firstOffset())
                    .setLastOffset(range.lastOffset())
                    .setCount(range.deliveryCount())
                    .build());
        }
        return new AcquiredRecords(records, counts, offsets);
    }
}
