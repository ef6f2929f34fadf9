package akkord.protocol.door.kafka.topic;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.MetadataWait;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for topics and partitions. */
public final class TopicRequests {

    private TopicRequests() {}

    /** @param waitMax how long a client is kept waiting until topics it made serve */
    public static List<RequestRow> rows(TopicContext context, Leaders leaders, MetadataWait changes, Duration waitMax) {
        TopicReadiness readiness = new TopicReadiness(context, leaders, waitMax);
        TopicDescriptions topics = new TopicDescriptions(leaders);
        AutoCreation autoCreation = new AutoCreation(context, readiness);
        return List.of(
                new RequestRow(ApiKeys.METADATA, 0, 13, EVENT_LOOP, new MetadataHandler(context, topics, autoCreation)),
                new RequestRow(ApiKeys.CREATE_TOPICS, 2, 7, EVENT_LOOP, new CreateTopicsHandler(context, readiness)),
                new RequestRow(ApiKeys.DELETE_TOPICS, 1, 6, EVENT_LOOP, new DeleteTopicsHandler(context, changes)),
                new RequestRow(ApiKeys.DELETE_RECORDS, 0, 2, EVENT_LOOP, new DeleteRecordsHandler(context, leaders)),
                new RequestRow(
                        ApiKeys.CREATE_PARTITIONS, 0, 3, EVENT_LOOP, new CreatePartitionsHandler(context, readiness)),
                new RequestRow(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        0,
                        0,
                        EVENT_LOOP,
                        new DescribeTopicPartitionsHandler(context, leaders)),
                new RequestRow(ApiKeys.ELECT_LEADERS, 0, 2, EVENT_LOOP, new ElectLeadersHandler(context)),
                new RequestRow(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        1,
                        EVENT_LOOP,
                        new AlterPartitionReassignmentsHandler(context)),
                new RequestRow(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        0,
                        0,
                        EVENT_LOOP,
                        new ListPartitionReassignmentsHandler(context)));
    }
}
