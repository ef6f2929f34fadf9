package akkord.protocol.services.client;

import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.services.common.RecordProtos;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Splits the records of one publish into produce requests, each of which names one partition or none. */
final class Posting {

    private final List<ProduceRequest> requests;
    private final int[] requestOf;

    /** A record without a partition may go to any, so it keeps its order relative to all records that name one. */
    Posting(String topic, List<PostedRecord> records) {
        List<ProduceRequest.Builder> all = new ArrayList<>();
        Map<OptionalInt, Integer> open = new HashMap<>();
        requestOf = new int[records.size()];
        for (int i = 0; i < requestOf.length; i++) {
            OptionalInt partition = records.get(i).partition();
            if (i > 0 && records.get(i - 1).partition().isPresent() != partition.isPresent()) open = new HashMap<>();
            requestOf[i] = open.computeIfAbsent(partition, first -> all.size());
            if (requestOf[i] == all.size()) {
                all.add(ProduceRequest.newBuilder().setTopic(topic));
                partition.ifPresent(all.get(requestOf[i])::setPartition);
            }
            all.get(requestOf[i]).addRecords(RecordProtos.proto(records.get(i).record()));
        }
        requests = all.stream().map(ProduceRequest.Builder::build).toList();
    }

    /** To be sent in this order. */
    List<ProduceRequest> requests() {
        return requests;
    }

    /**
     * @param responses one for each request
     * @throws CallFailure when no record was acknowledged
     */
    Receipt receipt(List<ProduceResponse> responses) {
        if (!responses.isEmpty() && responses.stream().allMatch(response -> response.getPositionsCount() == 0))
            throw CallFailure.of(responses.get(0).getError());
        List<Receipt.Entry> entries = new ArrayList<>(requestOf.length);
        int[] next = new int[responses.size()];
        for (int request : requestOf) entries.add(entry(responses.get(request), next[request]++));
        return new Receipt(entries);
    }

    private static Receipt.Entry entry(ProduceResponse response, int place) {
        if (response.getPositionsCount() > 0) {
            RecordPosition position = response.getPositions(place);
            // A written record has a timestamp, even if the new leader does not know its offset.
            if (!response.hasError() || position.getOffset() >= 0 || position.getTimestampMs() != 0)
                return new Receipt.Written(position.getPartition(), position.getOffset());
        }
        return new Receipt.Failed(CallFailure.of(response.getError()));
    }
}
