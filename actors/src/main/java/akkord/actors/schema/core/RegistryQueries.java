package akkord.actors.schema.core;

import akkord.actors.schema.core.RegistrySnapshot.VersionRow;
import akkord.protocol.schema.Deleted;
import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest.ExportRemainder;
import akkord.protocol.schema.SchemaRequest.ExportVersions;
import akkord.protocol.schema.SchemaRequest.Find;
import akkord.protocol.schema.SchemaRequest.ListReferrers;
import akkord.protocol.schema.SchemaRequest.ListSubjects;
import akkord.protocol.schema.SchemaRequest.ListVersions;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.schema.VersionFilter;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Answers the requests that change nothing. Each method throws a {@link SchemaException} to refuse. */
final class RegistryQueries {

    /** The size of a row in a message, without its subject's name. */
    private static final int ROW_BYTES = 150;

    private static final int ID_BYTES = 5;
    private static final int RETIRED_BYTES = 50;

    private final RegistryState state;

    RegistryQueries(RegistryState state) {
        this.state = state;
    }

    SchemaReply.Version described(VersionRow version) {
        return new SchemaReply.Version(version.described(), state.content(version.id()));
    }

    SchemaReply.Schema schema(int id) {
        requireSchema(id);
        return new SchemaReply.Schema(id, state.content(id));
    }

    SchemaReply.Schema schema(UUID guid) {
        return schema(state.schema(guid)
                .orElseThrow(() -> new SchemaException(SchemaError.SCHEMA_NOT_FOUND, "no schema has the GUID " + guid))
                .id());
    }

    private RegistryState.Stored requireSchema(int id) {
        return state.schema(id)
                .orElseThrow(() -> new SchemaException(
                        SchemaError.SCHEMA_NOT_FOUND,
                        state.fingerprint(id).isPresent()
                                ? "schema " + id + " was deleted permanently"
                                : "no schema has the id " + id));
    }

    /** The subject's versions in ascending order; never empty. */
    List<VersionRow> versions(String subject, boolean includeDeleted) {
        List<VersionRow> all = state.versions(subject);
        List<VersionRow> versions = includeDeleted ? all : live(all);
        if (!versions.isEmpty()) return versions;
        throw new SchemaException(
                SchemaError.SUBJECT_NOT_FOUND,
                all.isEmpty() ? "there is no subject \"" + subject + "\"" : "subject \"" + subject + "\" was deleted");
    }

    static List<VersionRow> live(List<VersionRow> versions) {
        return versions.stream().filter(version -> !version.deleted()).toList();
    }

    /** @param version may be {@link SubjectVersion#LATEST} */
    VersionRow version(String subject, int version, boolean includeDeleted) {
        List<VersionRow> versions = versions(subject, includeDeleted);
        if (version == SubjectVersion.LATEST) return versions.get(versions.size() - 1);
        return state.version(subject, version)
                .filter(found -> includeDeleted || !found.deleted())
                .orElseThrow(() -> new SchemaException(
                        SchemaError.VERSION_NOT_FOUND, "subject \"" + subject + "\" has no version " + version));
    }

    SchemaReply.Version find(Find request) {
        List<VersionRow> versions = versions(request.subject(), request.includeDeleted());
        for (UUID fingerprint : request.fingerprints()) {
            List<VersionRow> found = withFingerprint(versions, fingerprint);
            if (!found.isEmpty()) return described(found.get(found.size() - 1));
        }
        throw new SchemaException(
                SchemaError.SCHEMA_NOT_FOUND, "no version of subject \"" + request.subject() + "\" has this schema");
    }

    List<VersionRow> withFingerprint(List<VersionRow> versions, UUID fingerprint) {
        return versions.stream()
                .filter(version ->
                        state.stored(version.id()).row().fingerprint().equals(fingerprint))
                .toList();
    }

    SchemaReply.Config config(String subject) {
        return new SchemaReply.Config(state.config(subject), state.effectiveConfig(subject));
    }

    SchemaReply.Subjects subjects(ListSubjects request) {
        Page<SchemaReply.Summary> page = new Page<>();
        for (List<VersionRow> all : state.subjects(request.prefix(), request.after())) {
            List<VersionRow> live = live(all);
            List<VersionRow> counted = live.isEmpty() ? all : live;
            VersionRow latest = counted.get(counted.size() - 1);
            if (latest.subject().equals(request.after()) || !request.deleted().admits(latest.deleted())) continue;
            SchemaReply.Summary summary = new SchemaReply.Summary(
                    latest.described(),
                    counted.size(),
                    state.stored(latest.id()).row().type(),
                    state.effectiveConfig(latest.subject()).compatibility());
            if (!page.add(summary, ROW_BYTES + 3 * latest.subject().length())) break;
        }
        return new SchemaReply.Subjects(page.entries(), page.hasMore());
    }

    SchemaReply.Versions versions(ListVersions request) {
        VersionFilter filter = request.filter();
        SubjectVersion after = Objects.requireNonNullElse(request.after(), new SubjectVersion("", 0, 0, false));
        Page<VersionEntry> page = new Page<>();
        for (List<VersionRow> ofSubject : candidates(filter, after.subject())) {
            List<VersionRow> admitted = ofSubject.stream()
                    .filter(version -> filter.deleted().admits(version.deleted()))
                    .toList();
            int first = filter.latestOnly() ? Math.max(0, admitted.size() - 1) : 0;
            for (VersionRow version : admitted.subList(first, admitted.size())) {
                if (version.subject().equals(after.subject()) && version.version() <= after.version()) continue;
                if (!add(page, version, request.withSchemas())) return new SchemaReply.Versions(page.entries(), true);
            }
        }
        return new SchemaReply.Versions(page.entries(), false);
    }

    /** The filter's versions by subject, from a subject on. */
    private Collection<List<VersionRow>> candidates(VersionFilter filter, String from) {
        if (filter.subject() != null) return List.of(versions(filter.subject(), filter.deleted() != Deleted.EXCLUDE));
        if (filter.id() == null) return state.subjects(filter.prefix(), from);
        return requireSchema(filter.id()).uses().stream()
                .filter(version -> version.subject().compareTo(from) >= 0)
                .sorted(Comparator.comparingInt(VersionRow::version))
                .collect(Collectors.groupingBy(VersionRow::subject, TreeMap::new, Collectors.toList()))
                .values();
    }

    private boolean add(Page<VersionEntry> page, VersionRow version, boolean withSchema) {
        SchemaContent schema = withSchema ? state.content(version.id()) : null;
        VersionEntry entry = new VersionEntry(version.described(), schema);
        int inflated = schema == null ? 0 : schema.text().length();
        return page.add(entry, Math.max(entry.messageBytes(), inflated));
    }

    SchemaReply.Referrers referrers(ListReferrers request) {
        Page<Integer> page = new Page<>();
        state.referrers(version(request.subject(), request.version(), true))
                .filter(referrer -> referrer.row().id() > request.after()
                        && !live(referrer.uses()).isEmpty())
                .forEach(referrer -> page.add(referrer.row().id(), ID_BYTES));
        return new SchemaReply.Referrers(page.entries(), page.hasMore());
    }

    SchemaReply.Exported export(ExportVersions request) {
        long until = Math.min(request.until(), state.nextSerial());
        Page<VersionEntry> page = new Page<>();
        for (VersionRow version : state.versionsFrom(request.from())) {
            if (version.serial() >= until) break;
            if (!add(page, version, true)) return new SchemaReply.Exported(page.entries(), version.serial(), until);
        }
        return new SchemaReply.Exported(page.entries(), until, until);
    }

    /** A page has settings or retired ids, never both. */
    SchemaReply.Remainder export(ExportRemainder request) {
        Page<SubjectConfig> configs = new Page<>();
        for (SubjectConfig config : state.configsAfter(request.afterSubject()))
            if (!configs.add(config, ROW_BYTES + 3 * config.subject().length())) break;
        if (!configs.entries().isEmpty()) return new SchemaReply.Remainder(configs.entries(), List.of(), 0, true);
        Page<RetiredId> retired = new Page<>();
        boolean isLast = state.retiredAfter(request.afterId()).allMatch(id -> retired.add(id, RETIRED_BYTES));
        return new SchemaReply.Remainder(List.of(), retired.entries(), isLast ? state.nextId() : 0, !isLast);
    }
}
