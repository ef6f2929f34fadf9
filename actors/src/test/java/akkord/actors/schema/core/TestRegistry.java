package akkord.actors.schema.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.RegistryMode;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaReply.NeedsCheck;
import akkord.protocol.schema.SchemaReply.Refused;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Register;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules with a journal in memory. Every schema counts as compatible. */
final class TestRegistry {

    private final RegistryLimits limits;
    private final List<RegistryEvent> events = new ArrayList<>();
    private RegistryState state = new RegistryState();
    private RegistrySnapshot snapshot = state.snapshot();

    TestRegistry() {
        this(new RegistryLimits(Long.MAX_VALUE, 10_000));
    }

    TestRegistry(RegistryLimits limits) {
        this.limits = limits;
    }

    static SchemaContent schema(String text, SchemaReference... references) {
        return SchemaContent.of(SchemaType.AVRO, text, List.of(references));
    }

    static SchemaReference to(SubjectVersion version) {
        return new SchemaReference(
                version.subject() + version.version(), version.subject(), version.version(), version.id());
    }

    SchemaReply handle(SchemaRequest request) {
        RegistryCore core = new RegistryCore(state, limits);
        SchemaReply reply = core.handle(request);
        events.addAll(core.events());
        return reply;
    }

    @SuppressWarnings("unchecked")
    <R extends SchemaReply> R ask(SchemaRequest.For<R> request) {
        SchemaReply reply = handle(request);
        assertThat(reply).isNotInstanceOf(Refused.class);
        return (R) reply;
    }

    void refuses(SchemaRequest request, SchemaError error, String words) {
        assertThat(handle(request)).isInstanceOfSatisfying(Refused.class, refused -> {
            assertThat(refused.error()).as(refused.message()).isEqualTo(error);
            assertThat(refused.message()).contains(words);
        });
    }

    SchemaReply tryToRegister(String subject, SchemaContent schema) {
        SchemaReply first = handle(new Register(subject, schema, 0, 0, null));
        return first instanceof NeedsCheck needed ? handle(new Register(subject, schema, 0, 0, needed.basis())) : first;
    }

    SubjectVersion register(String subject, String text, SchemaReference... references) {
        SchemaReply reply = tryToRegister(subject, schema(text, references));
        assertThat(reply).isInstanceOf(SchemaReply.Version.class);
        return ((SchemaReply.Version) reply).version();
    }

    void configure(String subject, @Nullable CompatibilityLevel level, @Nullable RegistryMode mode) {
        ask(new SchemaRequest.UpdateConfig(new SubjectConfig(subject, level, null, mode), false, false, true));
    }

    void takeSnapshot() {
        snapshot = state.snapshot();
        events.clear();
    }

    /** Rebuilds the state from the last snapshot and the events since. */
    void restart() {
        state = new RegistryState(snapshot);
        events.forEach(state::apply);
    }

    List<VersionEntry> exported() {
        List<VersionEntry> all = new ArrayList<>();
        for (SchemaReply.Exported page = ask(new SchemaRequest.ExportVersions(0, Long.MAX_VALUE));
                ;
                page = ask(new SchemaRequest.ExportVersions(page.next(), page.until()))) {
            all.addAll(page.versions());
            if (page.next() >= page.until()) return all;
        }
    }
}
