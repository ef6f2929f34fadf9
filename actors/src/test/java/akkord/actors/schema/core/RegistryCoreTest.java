package akkord.actors.schema.core;

import static akkord.actors.schema.core.TestRegistry.schema;
import static akkord.actors.schema.core.TestRegistry.to;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.schema.CheckBasis;
import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.Deleted;
import akkord.protocol.schema.RegistryMode;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaReply.NeedsCheck;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Delete;
import akkord.protocol.schema.SchemaRequest.GetByGuid;
import akkord.protocol.schema.SchemaRequest.GetById;
import akkord.protocol.schema.SchemaRequest.GetConfig;
import akkord.protocol.schema.SchemaRequest.GetVersion;
import akkord.protocol.schema.SchemaRequest.Import;
import akkord.protocol.schema.SchemaRequest.ListSubjects;
import akkord.protocol.schema.SchemaRequest.ListVersions;
import akkord.protocol.schema.SchemaRequest.Register;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.schema.VersionFilter;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class RegistryCoreTest {

    private final TestRegistry registry = new TestRegistry();

    @Test
    void aSchemaHasOneIdInAllSubjectsAndOneVersionInEach() {
        assertThat(registry.register("a", "first")).isEqualTo(new SubjectVersion("a", 1, 1, false));
        assertThat(registry.register("a", "second")).isEqualTo(new SubjectVersion("a", 2, 2, false));
        assertThat(registry.register("b", "second")).isEqualTo(new SubjectVersion("b", 1, 2, false));
        assertThat(registry.register("a", "first")).isEqualTo(new SubjectVersion("a", 1, 1, false));
    }

    @Test
    void aCheckAgainstAnOutdatedSubjectMustBeRepeated() {
        registry.register("a", "first");
        CheckBasis basis = needsCheck("mine", null).basis();
        SubjectVersion theirs = registry.register("a", "theirs");

        NeedsCheck again = needsCheck("mine", basis);
        assertThat(again.latest()).isEqualTo(theirs);

        registry.configure("a", CompatibilityLevel.FULL, null);
        assertThat(needsCheck("mine", again.basis()).basis().level()).isEqualTo(CompatibilityLevel.FULL);
    }

    @Test
    void aTransitiveCheckMustBeRepeatedAfterAnImportBelowTheLatestVersion() {
        registry.ask(importOf("a", 5, 1, schema("fifth")));
        registry.configure("a", CompatibilityLevel.BACKWARD_TRANSITIVE, null);
        CheckBasis basis = needsCheck("mine", null).basis();

        registry.ask(importOf("a", 2, 2, schema("second")));

        assertThat(needsCheck("mine", basis).basis()).isNotEqualTo(basis);
    }

    private NeedsCheck needsCheck(String text, @Nullable CheckBasis checked) {
        SchemaReply reply = registry.handle(new Register("a", schema(text), 0, 0, checked));
        assertThat(reply).isInstanceOf(NeedsCheck.class);
        return (NeedsCheck) reply;
    }

    @Test
    void aSoftDeletedSchemaStaysReadableByIdAndIsNotCompared() {
        registry.register("a", "first");
        registry.configure("a", CompatibilityLevel.FULL, null);

        assertThat(registry.ask(new Delete("a", Delete.ALL, false)).versions()).containsExactly(1);

        assertThat(registry.ask(new GetById(1)).schema().text().decoded()).isEqualTo("first");
        registry.refuses(new GetVersion("a", 1, false), SchemaError.SUBJECT_NOT_FOUND, "was deleted");
        assertThat(registry.ask(new GetConfig("a")).own().compatibility()).isNull();
        assertThat(registry.handle(new Register("a", schema("other"), 0, 0, null)))
                .isInstanceOfSatisfying(
                        SchemaReply.Version.class,
                        added -> assertThat(added.version().version()).isEqualTo(2));
    }

    @Test
    void aPermanentDeleteNeedsASoftOneFirstAndRetiresTheId() {
        registry.register("a", "first");
        registry.refuses(new Delete("a", 1, true), SchemaError.VERSION_NOT_SOFT_DELETED, "soft-deleted before");
        registry.refuses(
                new Delete("a", Delete.ALL, true), SchemaError.SUBJECT_NOT_SOFT_DELETED, "soft-deleted before");
        registry.ask(new Delete("a", 1, false));
        registry.refuses(new Delete("a", 1, false), SchemaError.VERSION_SOFT_DELETED, "already");
        registry.refuses(new Delete("a", Delete.ALL, false), SchemaError.SUBJECT_SOFT_DELETED, "already");

        assertThat(registry.ask(new Delete("a", 1, true)).retiredIds()).containsExactly(1);

        registry.takeSnapshot();
        registry.restart();
        registry.refuses(new GetById(1), SchemaError.SCHEMA_NOT_FOUND, "deleted permanently");
        registry.refuses(importOf("b", 1, 1, schema("other")), SchemaError.NOT_PERMITTED, "never given twice");
        assertThat(registry.register("a", "first")).isEqualTo(new SubjectVersion("a", 1, 2, false));
    }

    @Test
    void aReferencedVersionOutlivesItsReferrers() {
        SubjectVersion money = registry.register("money", "amount");
        registry.register("order", "total", to(money));
        registry.refuses(new Delete("money", 1, false), SchemaError.REFERENCED, "schema 2 references");

        registry.ask(new Delete("order", 1, false));
        registry.ask(new Delete("money", 1, false));

        registry.refuses(new Delete("money", 1, true), SchemaError.REFERENCED, "permanently");
        registry.refuses(
                new Register("bill", schema("sum", to(money)), 0, 0, null), SchemaError.INVALID_SCHEMA, "was deleted");
        registry.ask(new Delete("order", 1, true));
        registry.ask(new Delete("money", 1, true));
    }

    @Test
    void modesDecideWhetherARegistrationBringsItsId() {
        registry.register("a", "first");
        registry.refuses(new Register("b", schema("x"), 7, 0, null), SchemaError.NOT_PERMITTED, "mode IMPORT");
        registry.refuses(
                new SchemaRequest.UpdateConfig(
                        new SubjectConfig("", null, null, RegistryMode.IMPORT), false, false, false),
                SchemaError.NOT_PERMITTED,
                "force");

        registry.configure("b", null, RegistryMode.IMPORT);
        registry.refuses(new Register("b", schema("x"), 0, 0, null), SchemaError.NOT_PERMITTED, "must name its id");
        registry.refuses(new Register("b", schema("x"), 1, 0, null), SchemaError.NOT_PERMITTED, "another schema");
        registry.refuses(new Register("b", schema("x"), Integer.MAX_VALUE, 0, null), SchemaError.ID_CONFLICT, "range");
        registry.ask(new Register("b", schema("x"), 70, 4, null));
        assertThat(registry.register("a", "second").id()).isEqualTo(71);

        registry.configure("", null, RegistryMode.READONLY_OVERRIDE);
        registry.refuses(new Register("b", schema("y"), 80, 0, null), SchemaError.NOT_PERMITTED, "READONLY_OVERRIDE");
        registry.refuses(new Delete("a", 1, false), SchemaError.NOT_PERMITTED, "READONLY_OVERRIDE");
        assertThat(registry.register("a", "first").id()).isOne();
    }

    @Test
    void anImportedDuplicateTakesOverTheGuidOfARetiredSchema() {
        UUID guid = new UUID(1, 2);
        SchemaContent schema = schema("same").withGuid(guid);
        registry.ask(importOf("a", 1, 10, schema));
        registry.ask(importOf("b", 1, 20, schema));
        registry.refuses(importOf("c", 1, 30, schema("other").withGuid(guid)), SchemaError.NOT_PERMITTED, "GUID");

        registry.ask(new Delete("a", 1, false));
        registry.ask(new Delete("a", 1, true));

        assertThat(registry.ask(new GetByGuid(guid)).id()).isEqualTo(20);
        assertThat(registry.register("c", "same").id()).isEqualTo(20);
    }

    @Test
    void limitsRefuseNewVersionsUntilOthersAreDeleted() {
        TestRegistry small = new TestRegistry(new RegistryLimits(2_000, 2));
        small.register("a", "first");
        small.register("a", "second");
        assertThat(small.tryToRegister("a", schema("third")).toString()).contains("versions-max");
        small.register("b", "third");
        small.register("c", "fourth");
        assertThat(small.tryToRegister("d", schema("fifth")).toString()).contains("heap-size-max");

        for (String subject : List.of("a", "b"))
            for (boolean permanent : List.of(false, true)) small.ask(new Delete(subject, Delete.ALL, permanent));

        small.register("d", "third");
    }

    @Test
    void longListsComeInPagesWithoutGapsOrRepeats() {
        List<String> names = IntStream.range(0, 600)
                .mapToObj(n -> "x".repeat(200) + (1000 + n))
                .toList();
        names.forEach(name -> registry.register(name, "shared"));
        registry.register("y", "shared");

        List<String> listed = new ArrayList<>();
        int pages = 0;
        for (boolean more = true; more; pages++) {
            SchemaReply.Subjects page =
                    registry.ask(new ListSubjects("x", Deleted.EXCLUDE, Iterables.getLast(listed, "")));
            page.subjects().forEach(subject -> listed.add(subject.latest().subject()));
            more = page.more();
        }
        List<SubjectVersion> uses = new ArrayList<>();
        for (boolean more = true; more; ) {
            SchemaReply.Versions page =
                    registry.ask(new ListVersions(VersionFilter.ofId(1), false, Iterables.getLast(uses, null)));
            page.versions().forEach(entry -> uses.add(entry.version()));
            more = page.more();
        }

        assertThat(pages).isGreaterThan(1);
        assertThat(listed).isEqualTo(names);
        assertThat(uses).hasSize(names.size() + 1).doesNotHaveDuplicates();
        assertThat(registry.exported()).map(VersionEntry::version).isEqualTo(uses);
    }

    private static Import importOf(String subject, int version, int id, SchemaContent schema) {
        return new Import(
                List.of(new VersionEntry(new SubjectVersion(subject, version, id, false), schema)),
                List.of(),
                List.of(),
                0);
    }
}
