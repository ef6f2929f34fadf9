package akkord.actors.schema.core;

import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Delete;
import akkord.protocol.schema.SchemaRequest.ExportRemainder;
import akkord.protocol.schema.SchemaRequest.ExportVersions;
import akkord.protocol.schema.SchemaRequest.Find;
import akkord.protocol.schema.SchemaRequest.GetByGuid;
import akkord.protocol.schema.SchemaRequest.GetById;
import akkord.protocol.schema.SchemaRequest.GetConfig;
import akkord.protocol.schema.SchemaRequest.GetVersion;
import akkord.protocol.schema.SchemaRequest.Import;
import akkord.protocol.schema.SchemaRequest.ListReferrers;
import akkord.protocol.schema.SchemaRequest.ListSubjects;
import akkord.protocol.schema.SchemaRequest.ListVersions;
import akkord.protocol.schema.SchemaRequest.Register;
import akkord.protocol.schema.SchemaRequest.UpdateConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns requests into replies and events. Events take effect at once, so that each request of a batch sees the earlier ones. The
 * caller must persist them before it sends a reply, and discard the state if that fails.
 */
public final class RegistryCore {

    private final RegistryQueries queries;
    private final RegistryChanges changes;
    private final List<RegistryEvent> events = new ArrayList<>();

    public RegistryCore(RegistryState state, RegistryLimits limits) {
        queries = new RegistryQueries(state);
        changes = new RegistryChanges(state, limits, event -> {
            state.apply(event);
            events.add(event);
        });
    }

    public SchemaReply handle(SchemaRequest request) {
        try {
            return reply(request);
        } catch (SchemaException refused) {
            return new SchemaReply.Refused(refused.error(), refused.getMessage());
        }
    }

    /** The events of all requests so far. */
    public List<RegistryEvent> events() {
        return List.copyOf(events);
    }

    private SchemaReply reply(SchemaRequest request) {
        if (request instanceof Register register) return changes.register(register);
        if (request instanceof Delete delete) return changes.delete(delete);
        if (request instanceof UpdateConfig update) return changes.updateConfig(update);
        if (request instanceof Import imported) return changes.importAll(imported);
        if (request instanceof Find find) return queries.find(find);
        if (request instanceof GetById get) return queries.schema(get.id());
        if (request instanceof GetByGuid get) return queries.schema(get.guid());
        if (request instanceof GetVersion get)
            return queries.described(queries.version(get.subject(), get.version(), get.includeDeleted()));
        if (request instanceof GetConfig get) return queries.config(get.subject());
        if (request instanceof ListSubjects list) return queries.subjects(list);
        if (request instanceof ListVersions list) return queries.versions(list);
        if (request instanceof ListReferrers list) return queries.referrers(list);
        if (request instanceof ExportVersions export) return queries.export(export);
        if (request instanceof ExportRemainder export) return queries.export(export);
        throw new IllegalArgumentException("no rule for " + request.getClass());
    }
}
