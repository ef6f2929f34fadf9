package akkord.actors.schema.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import akkord.protocol.schema.CheckBasis;
import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.Deleted;
import akkord.protocol.schema.RegistryMode;
import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaMessage;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Delete;
import akkord.protocol.schema.SchemaRequest.Import;
import akkord.protocol.schema.SchemaRequest.Register;
import akkord.protocol.schema.SchemaText;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.schema.VersionFilter;
import com.typesafe.config.ConfigFactory;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every request, reply, event and snapshot passes Akka's serializer unchanged, and the largest messages fit a frame. */
class RegistryFormsTest {

    private static final int FRAME_BYTES = 250 << 10;

    private static ActorTestKit kit;

    private final Random random = new Random(1);
    private final RegistryState state = new RegistryState();
    private final RegistryCore core = new RegistryCore(state, new RegistryLimits(Long.MAX_VALUE, 100));
    private final Set<Class<?>> seen = new HashSet<>();

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create(ConfigFactory.load());
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void everyFormSurvivesSerialization() {
        SchemaContent money = TestRegistry.schema("money").withGuid(new UUID(1, 2));
        SchemaContent order = TestRegistry.schema("é".repeat(20_000), new SchemaReference("Money", "a", 1, 7));
        SubjectConfig config = new SubjectConfig("a", CompatibilityLevel.FULL, true, RegistryMode.READWRITE);
        List.of(
                        new Import(
                                List.of(new VersionEntry(new SubjectVersion("a", 1, 7, false), money)),
                                List.of(config),
                                List.of(new RetiredId(3, new UUID(3, 4))),
                                9),
                        new Register("b", order, 0, 0, null),
                        new Register("b", money, 0, 0, new CheckBasis(CompatibilityLevel.FULL, 5)),
                        new Register("c", money, 0, 0, null),
                        new Delete("c", 1, false),
                        new Delete("c", Delete.ALL, true),
                        new SchemaRequest.UpdateConfig(config, true, true, true),
                        new SchemaRequest.Find("a", List.of(money.fingerprint()), true),
                        new SchemaRequest.GetById(1),
                        new SchemaRequest.GetByGuid(money.guid()),
                        new SchemaRequest.GetVersion("b", 1, true),
                        new SchemaRequest.GetConfig(""),
                        new SchemaRequest.ListSubjects("", Deleted.INCLUDE, ""),
                        new SchemaRequest.ListVersions(VersionFilter.ofId(7), true, null),
                        new SchemaRequest.ListReferrers("a", 1, -1),
                        new SchemaRequest.ExportVersions(0, Long.MAX_VALUE),
                        new SchemaRequest.ExportRemainder(null, -1),
                        new SchemaRequest.ExportRemainder("a", -1))
                .forEach(this::exchange);
        core.events().forEach(this::roundTrip);
        roundTrip(state.snapshot());

        for (Class<?> kind : List.of(SchemaRequest.class, SchemaReply.class, RegistryEvent.class))
            assertThat(seen).containsAll(forms(kind).toList());
    }

    @Test
    void theLargestSchemaAndPagesOfTheLongestNamesFitAFrame() {
        byte[] noise = new byte[SchemaContent.MESSAGE_BYTES_MAX];
        random.nextBytes(noise);
        SchemaContent largest =
                new SchemaContent(SchemaType.AVRO, new SchemaText(noise, 1 << 20), List.of(), new UUID(1, 1), null);
        exchange(new Register(longestName(), largest, 0, 0, null));
        for (int n = 0; n < 300; n++) {
            String subject = longestName();
            core.handle(new Register(subject, TestRegistry.schema("small"), 0, 0, null));
            core.handle(
                    new SchemaRequest.UpdateConfig(new SubjectConfig(subject, null, true, null), false, false, false));
        }

        exchange(new SchemaRequest.ListSubjects("", Deleted.INCLUDE, ""));
        exchange(new SchemaRequest.ListVersions(VersionFilter.ofId(2), true, null));
        exchange(new SchemaRequest.ExportVersions(0, Long.MAX_VALUE));
        exchange(new SchemaRequest.ExportRemainder(null, -1));
    }

    /** The journal stores fingerprints, so another function would give a known schema a second id. */
    @Test
    void aFingerprintNeverChanges() {
        assertThat(TestRegistry.schema("é", new SchemaReference("Money", "a", 1, 7))
                        .fingerprint())
                .hasToString("7eb143df-d07f-e1f2-f42a-d3cbeea2a82c");
    }

    /** Of random characters that take three bytes each. */
    private String longestName() {
        return random.ints(SubjectNames.CHARS_MAX, 0x1000, 0xd000)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    private void exchange(SchemaRequest request) {
        ActorRef<SchemaReply> replyTo = kit.system().deadLetters();
        seen.add(request.getClass());
        assertThat(roundTrip(new SchemaMessage.Command(request, replyTo))).isLessThan(FRAME_BYTES);
        assertThat(roundTrip(core.handle(request))).isLessThan(FRAME_BYTES);
    }

    /** Returns the serialized size. */
    private int roundTrip(Object form) {
        seen.add(form.getClass());
        Serialization serialization = SerializationExtension.get(kit.system());
        var serializer = serialization.findSerializerFor(form);
        byte[] bytes = serialization.serialize(form).get();
        Object read = serialization
                .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, form))
                .get();
        assertThat(read)
                .usingRecursiveComparison()
                .withEqualsForType(Arrays::equals, byte[].class)
                .ignoringFields("replyTo")
                .isEqualTo(form);
        return bytes.length;
    }

    private static Stream<Class<?>> forms(Class<?> kind) {
        return kind.isSealed()
                ? Stream.of(kind.getPermittedSubclasses()).flatMap(RegistryFormsTest::forms)
                : Stream.of(kind);
    }
}
