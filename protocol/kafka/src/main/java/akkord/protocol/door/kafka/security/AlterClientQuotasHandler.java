package akkord.protocol.door.kafka.security;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.admin.SecurityAdmin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;

/** AlterClientQuotas (KIP-546). */
final class AlterClientQuotasHandler implements RequestHandler<AlterClientQuotasRequestData> {
    private final SecurityAdmin admin;

    AlterClientQuotasHandler(SecurityAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Call call, AlterClientQuotasRequestData request) {
        EntryOutcome.ofEach(request.entries(), AlterClientQuotasHandler::change, changes -> admin.askedBy(call.caller())
                        .alterQuotas(changes, request.validateOnly()))
                .thenApply(outcomes ->
                        outcomes.stream().map(AlterClientQuotasHandler::result).toList())
                .thenAccept(results -> call.answer(new AlterClientQuotasResponseData().setEntries(results)));
    }

    private static QuotaChange change(EntryData entry) {
        EntityParts.check(entry.entity().stream().map(part -> part.entityType()).toList(), ErrorCode.INVALID_REQUEST);
        Map<String, QuotaEntity.Name> parts = new HashMap<>();
        entry.entity().forEach(part -> parts.put(part.entityType(), new QuotaEntity.Name(part.entityName())));
        Map<QuotaKind, Double> set = new HashMap<>();
        List<QuotaKind> remove = new ArrayList<>();
        for (OpData op : entry.ops()) {
            QuotaKind kind = QuotaKind.ofKey(op.key()).orElseThrow(AlterClientQuotasHandler::unknownKind);
            if (set.containsKey(kind) || remove.contains(kind))
                throw new RefusedException(ErrorCode.INVALID_REQUEST, kind.key() + " is named twice");
            if (op.remove()) remove.add(kind);
            else set.put(kind, op.value());
        }
        return new QuotaChange(EntityParts.entity(parts), set, remove);
    }

    private static RefusedException unknownKind() {
        return new RefusedException(
                ErrorCode.INVALID_REQUEST,
                "a quota is one of "
                        + Arrays.stream(QuotaKind.values()).map(QuotaKind::key).toList());
    }

    private static AlterClientQuotasResponseData.EntryData result(EntryOutcome<EntryData> outcome) {
        return new AlterClientQuotasResponseData.EntryData()
                .setErrorCode(outcome.code())
                .setErrorMessage(outcome.message())
                .setEntity(outcome.entry().entity().stream()
                        .map(part -> new AlterClientQuotasResponseData.EntityData()
                                .setEntityType(part.entityType())
                                .setEntityName(part.entityName()))
                        .toList());
    }
}
