package akkord.protocol.door.kafka.produce;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Leaders;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for producers. */
public final class ProduceRequests {

    private ProduceRequests() {}

    public static List<RequestRow> rows(ProduceContext context, Leaders leaders, CurrentLeaders current) {
        return List.of(
                new RequestRow(ApiKeys.PRODUCE, 3, 13, EVENT_LOOP, new ProduceHandler(context, leaders, current)),
                new RequestRow(ApiKeys.DESCRIBE_PRODUCERS, 0, 0, EVENT_LOOP, new DescribeProducersHandler(leaders)));
    }
}
