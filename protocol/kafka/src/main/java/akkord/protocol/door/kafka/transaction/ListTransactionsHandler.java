package akkord.protocol.door.kafka.transaction;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionPhase;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Lists the transactional ids that this node coordinates: clients ask all nodes. */
final class ListTransactionsHandler implements RequestHandler<ListTransactionsRequestData> {

    /** The valid state filters. Includes Kafka's PrepareEpochFence, which no transaction has here. */
    private static final Set<String> STATES = Stream.concat(
                    Arrays.stream(TransactionPhase.values()).map(TransactionPhase::text),
                    Stream.of("PrepareEpochFence"))
            .collect(Collectors.toUnmodifiableSet());

    private final TransactionContext context;

    ListTransactionsHandler(TransactionContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, ListTransactionsRequestData request) {
        Predicate<TransactionListing> wanted;
        try {
            wanted = wanted(request);
        } catch (RefusedException wrongExpression) {
            refuse(call, Errors.forCode(wrongExpression.refusal().code().number()));
            return;
        }
        Set<String> unknown = new LinkedHashSet<>(request.stateFilters());
        unknown.removeAll(STATES);
        context.transactions().listHere().whenComplete((listed, failure) -> {
            // the only error on which clients retry
            if (failure != null) refuse(call, Errors.COORDINATOR_LOAD_IN_PROGRESS);
            else
                call.answer(new ListTransactionsResponseData()
                        .setUnknownStateFilters(List.copyOf(unknown))
                        .setTransactionStates(listed.stream()
                                .filter(wanted)
                                .map(ListTransactionsHandler::state)
                                .toList()));
        });
    }

    private Predicate<TransactionListing> wanted(ListTransactionsRequestData request) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        long longerThanMillis = request.durationFilter();
        String expression = request.transactionalIdPattern();
        Predicate<String> names = expression == null || expression.isEmpty() ? name -> true : context.names(expression);
        long now = System.currentTimeMillis();
        return each -> each.phase() != TransactionPhase.DEAD
                && (states.isEmpty() || states.contains(each.phase().text()))
                && (producers.isEmpty() || producers.contains(each.producerId()))
                && (longerThanMillis < 0 || openMillis(each, now) > longerThanMillis)
                && names.test(each.transactionalId());
    }

    /** How long its transaction is open; -1 if none is. */
    private static long openMillis(TransactionListing each, long nowMillis) {
        return each.startMillis() < 0 ? -1 : nowMillis - each.startMillis();
    }

    private static TransactionState state(TransactionListing listed) {
        return new TransactionState()
                .setTransactionalId(listed.transactionalId())
                .setProducerId(listed.producerId())
                .setTransactionState(listed.phase().text());
    }

    private static void refuse(Call call, Errors why) {
        call.answer(new ListTransactionsResponseData().setErrorCode(why.code()));
    }
}
