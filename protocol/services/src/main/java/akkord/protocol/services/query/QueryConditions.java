package akkord.protocol.services.query;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.search.Conditions;
import akkord.protocol.services.common.RecordProtos;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The conditions of a request. */
final class QueryConditions {

    private QueryConditions() {}

    static Conditions of(QueryRequest request) {
        List<RecordHeader> headers = RecordProtos.headers(request.getHeadersList());
        Set<Conditions.Option> options = EnumSet.noneOf(Conditions.Option.class);
        if (request.getIgnoreCase()) options.add(Conditions.Option.IGNORE_CASE);
        if (request.getUncommitted()) options.add(Conditions.Option.INCLUDE_ABORTED);
        return new Conditions(
                request.hasKey() ? request.getKey() : null,
                request.hasKeyPrefix() ? request.getKeyPrefix() : null,
                headers,
                request.getContainsList(),
                request.hasSinceMs() ? request.getSinceMs() : Long.MIN_VALUE,
                request.hasUntilMs() ? request.getUntilMs() : Long.MAX_VALUE,
                options);
    }
}
