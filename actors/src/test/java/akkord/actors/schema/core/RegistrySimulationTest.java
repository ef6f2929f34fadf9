package akkord.actors.schema.core;

import static akkord.actors.schema.core.TestRegistry.schema;
import static akkord.actors.schema.core.TestRegistry.to;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Delete;
import akkord.protocol.schema.SchemaRequest.Import;
import akkord.protocol.schema.SchemaText;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Random registrations, imports, deletes, snapshots, restarts and restores. {@code -Dakkord.schemas.seed=N} repeats a history, and
 * {@code -Dakkord.schemas.seeds=N} runs more.
 */
@Execution(ExecutionMode.CONCURRENT)
class RegistrySimulationTest {

    private static final int STEPS = 150;

    @Test
    void anIdNeverNamesTwoSchemasAndEveryReferenceResolves() {
        Long only = Long.getLong("akkord.schemas.seed");
        long first = only != null ? only : 0;
        long count = only != null ? 1 : Long.getLong("akkord.schemas.seeds", 100);
        for (long seed = first; seed < first + count; seed++) {
            try {
                new History(new Random(seed)).run();
            } catch (AssertionError | RuntimeException broken) {
                throw new AssertionError("-Dakkord.schemas.seed=" + seed, broken);
            }
        }
    }

    private static final class History {
        private final Random random;

        /** The text and references that each id has ever had. */
        private final Map<Integer, String> meanings = new HashMap<>();

        private TestRegistry registry = new TestRegistry();
        private List<VersionEntry> versions = List.of();

        History(Random random) {
            this.random = random;
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                int choice = random.nextInt(100);
                if (choice < 35) register();
                else if (choice < 50) importOne();
                else if (choice < 85) registry.handle(new Delete(subject(), random.nextInt(5), random.nextBoolean()));
                else if (choice < 90) registry.takeSnapshot();
                else if (choice < 97) unchangedBy(registry::restart);
                else unchangedBy(this::restore);
                versions = registry.exported();
                check();
            }
        }

        private void register() {
            SchemaContent schema = anySchema();
            if (registry.tryToRegister(subject(), schema) instanceof SchemaReply.Version added)
                means(added.version().id(), schema);
        }

        private void importOne() {
            SubjectVersion version = new SubjectVersion(
                    subject(), 1 + random.nextInt(6), 1 + random.nextInt(80), random.nextInt(4) == 0);
            VersionEntry entry = new VersionEntry(version, anySchema());
            if (registry.handle(new Import(List.of(entry), List.of(), List.of(), 0)) instanceof SchemaReply.Imported)
                means(version.id(), entry.content());
        }

        private void restore() {
            SchemaReply.Remainder rest = registry.ask(new SchemaRequest.ExportRemainder(null, -1));
            registry = new TestRegistry();
            registry.ask(new Import(versions, List.of(), rest.retired(), rest.nextId()));
        }

        private void unchangedBy(Runnable event) {
            event.run();
            assertThat(registry.exported())
                    .map(VersionEntry::version)
                    .isEqualTo(versions.stream().map(VersionEntry::version).toList());
        }

        private void check() {
            Set<SchemaReference> earlier = new HashSet<>();
            for (VersionEntry entry : versions) {
                means(entry.version().id(), entry.content());
                assertThat(earlier.containsAll(entry.content().references()))
                        .as("references are exported first")
                        .isTrue();
                assertThat(earlier.add(to(entry.version())))
                        .as("a version is exported once")
                        .isTrue();
            }
        }

        private void means(int id, SchemaContent schema) {
            String meaning = schema.text().decoded() + schema.references();
            assertThat(meanings.computeIfAbsent(id, first -> meaning))
                    .as("schema %d", id)
                    .isEqualTo(meaning);
        }

        private String subject() {
            return "subject" + random.nextInt(4);
        }

        /** A few texts are long enough to be compressed on their own. */
        private SchemaContent anySchema() {
            int number = random.nextInt(12);
            String text = ("text é " + number).repeat(number == 0 ? SchemaText.PLAIN_BYTES_MAX / 4 : 1);
            return versions.isEmpty() || random.nextInt(4) > 0
                    ? schema(text)
                    : schema(
                            text,
                            to(versions.get(random.nextInt(versions.size())).version()));
        }
    }
}
