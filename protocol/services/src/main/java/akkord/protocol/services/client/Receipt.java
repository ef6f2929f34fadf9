package akkord.protocol.services.client;

import java.util.List;

/** The result for each record of a publish, in their order. */
public record Receipt(List<Entry> entries) {

    public sealed interface Entry {}

    /** @param offset -1 if the record was written just before a leader change and its offset is unknown */
    public record Written(int partition, long offset) implements Entry {}

    public record Failed(CallFailure why) implements Entry {}
}
