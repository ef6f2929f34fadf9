package akkord.protocol.door.kafka.transaction;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.Leaders;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for transactions. */
public final class TransactionRequests {

    private TransactionRequests() {}

    public static List<RequestRow> rows(TransactionContext context, Leaders leaders) {
        return List.of(
                new RequestRow(ApiKeys.INIT_PRODUCER_ID, 0, 5, EVENT_LOOP, new InitProducerIdHandler(context)),
                new RequestRow(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 5, EVENT_LOOP, new AddPartitionsToTxnHandler(context)),
                new RequestRow(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, EVENT_LOOP, new AddOffsetsToTxnHandler(context)),
                new RequestRow(ApiKeys.END_TXN, 0, 5, EVENT_LOOP, new EndTxnHandler(context)),
                new RequestRow(
                        ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, EVENT_LOOP, new DescribeTransactionsHandler(context)),
                new RequestRow(ApiKeys.LIST_TRANSACTIONS, 0, 2, EVENT_LOOP, new ListTransactionsHandler(context)),
                new RequestRow(
                        ApiKeys.WRITE_TXN_MARKERS, 1, 2, EVENT_LOOP, new WriteTxnMarkersHandler(context, leaders)));
    }
}
