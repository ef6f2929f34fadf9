package akkord.actors.controller;

import static akkord.actors.controller.CoreHarness.nobody;
import static akkord.protocol.security.ScramMechanism.SCRAM_SHA_256;
import static akkord.protocol.security.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.AlterUsers;
import akkord.protocol.controller.ControllerCommand.CreateAcls;
import akkord.protocol.controller.ControllerCommand.SecurityResult;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.UpdateParts;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Membership;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaEntity.Name;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import akkord.protocol.security.admin.SecurityAdmin;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, ACLs and quotas from {@link SecurityAdmin} to the nodes' images, with every message turned into bytes and back. */
class SecurityHandlersTest {
    private static final int FRAME_BYTES = 256 << 10;
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final Serialization SERIALIZATION =
            SerializationExtension.get(KIT.system().classicSystem());
    private static final User ALICE = User.withPassword("alice", "sécret");

    private static final Caller CLIENT = Caller.anonymous(InetAddress.getLoopbackAddress());

    private final CoreHarness controller = CoreHarness.withNodes(1);
    private final SecurityAdmin admin =
            new SecurityAdmin(new Link(), new Cache(), (caller, request) -> Rights.ALL, Duration.ZERO);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theFirstUserIsMadeOnlyWhileThereIsNone() {
        done(admin.createFirstUser(ALICE));
        done(admin.createFirstUser(User.withPassword("alice", "other")));

        assertThat(security().users().get("alice").credentials())
                .hasSize(2)
                .allMatch(kept -> kept.matches("sécret") && !kept.matches("other"));
    }

    @Test
    void aUserEndsWithItsLastCredential() {
        done(admin.createFirstUser(ALICE));
        UserChange one = new UserChange("alice", List.of(), List.of(SCRAM_SHA_256));
        assertThat(codes(admin.alterUsers(List.of(one, one)))).containsExactly(null, ErrorCode.RESOURCE_NOT_FOUND);
        assertThat(security().users()).containsOnlyKeys("alice");

        done(admin.alterUsers(List.of(new UserChange("alice", List.of(), List.of(SCRAM_SHA_512)))));
        assertThat(security().users()).isEmpty();
    }

    @Test
    void weakAndContradictoryCredentialsAreRefused() {
        List<UserChange> changes = List.of(
                new UserChange("", ALICE.credentials(), List.of()),
                new UserChange("weak", List.of(ScramCredential.of(SCRAM_SHA_256, 10, "secret")), List.of()),
                new UserChange("both", ALICE.credentials(), List.of(SCRAM_SHA_256)));
        assertThat(codes(admin.alterUsers(changes)))
                .containsExactly(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        ErrorCode.DUPLICATE_RESOURCE);
        assertThat(security()).isEqualTo(SecurityImage.EMPTY);
    }

    @Test
    void eachAclIsAnsweredInItsPlace() {
        Acl good = acl("orders", Acl.Permission.DENY);
        List<Acl> asked = List.of(
                acl("", Acl.Permission.ALLOW),
                good,
                acl("n".repeat(300_000), Acl.Permission.ALLOW),
                good,
                new Acl(good.pattern(), "alice", "*", Operation.READ, Acl.Permission.ALLOW),
                new Acl(good.pattern(), "User:alice", "10.0.0.0/33", Operation.READ, Acl.Permission.DENY));
        ErrorCode invalid = ErrorCode.INVALID_REQUEST;
        assertThat(codes(admin.createAcls(asked))).containsExactly(invalid, null, invalid, null, invalid, invalid);
        assertThat(security().acls().stream()).containsExactly(good);
    }

    @Test
    void thousandsOfAclsComeAndGoInPartsThatNeverOpenWhatIsDenied() {
        List<Acl> many = new ArrayList<>(List.of(acl("*", Acl.Permission.ALLOW)));
        for (int i = 0; i < 5000; i++) many.add(acl("topic-" + i, Acl.Permission.DENY));
        done(admin.createAcls(many));
        List<SecurityResult> deleted = admin.deleteAcls(List.of(AclFilter.ANY, AclFilter.ANY))
                .toCompletableFuture()
                .join();

        assertThat(deleted).allMatch(result -> Set.copyOf(result.deleted()).equals(Set.copyOf(many)));
        assertThat(security()).isEqualTo(SecurityImage.EMPTY);
        ControllerState replayed = ControllerState.EMPTY;
        for (ControllerEvent event : controller.journal) {
            replayed = event.applyTo(replayed);
            if (replayed.security().acls().contains(many.get(0)))
                assertThat(replayed.security().acls().stream().count()).isEqualTo(many.size());
        }
    }

    @Test
    void aRemovedUserLosesThousandsOfAclsItsRolesAndItsQuotas() {
        done(admin.createFirstUser(ALICE));
        Acl ofBob = new Membership("User:bob", "Role:viewer").toAcl();
        List<Acl> acls = new ArrayList<>(List.of(
                ofBob,
                new Membership("User:alice", "Role:viewer").toAcl(),
                new Membership("User:alice", "Group:billing").toAcl()));
        for (int i = 0; i < 3000; i++) acls.add(acl("topic-" + i, Acl.Permission.ALLOW));
        done(admin.createAcls(acls));
        done(admin.alterQuotas(
                List.of(quota(
                        new QuotaEntity(new Name("alice"), new Name("app"), null), QuotaKind.PRODUCER_BYTE_RATE, 7)),
                false));

        done(admin.askedBy(CLIENT).alterUsers(List.of(UserChange.removalOf(ALICE))));

        assertThat(security()).isEqualTo(SecurityImage.of(SecurityChange.ofAcls(List.of(ofBob), List.of())));
        controller.journal.forEach(SecurityHandlersTest::sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"svc:orders", "alice ", " alice", "alice\u00a0", "al\nice", "al\0ice", "*", "ANONYMOUS"})
    void aNameThatCannotLogInIsRefusedButRestoredChangedAndRemoved(String name) {
        List<UserChange> setPassword = List.of(new UserChange(name, ALICE.credentials(), List.of()));
        Acl ofEverybody = new Membership(Acl.EVERYBODY, "Role:viewer").toAcl();
        done(admin.createAcls(List.of(ofEverybody)));

        assertThat(codes(admin.askedBy(CLIENT).alterUsers(setPassword)))
                .containsExactly(ErrorCode.UNACCEPTABLE_CREDENTIAL);
        assertThat(codes(admin.createFirstUser(new User(name, ALICE.credentials()))))
                .containsExactly(ErrorCode.UNACCEPTABLE_CREDENTIAL);

        done(admin.alterUsers(setPassword));
        done(admin.askedBy(CLIENT).alterUsers(setPassword));
        done(admin.askedBy(CLIENT).alterUsers(List.of(UserChange.removalOf(new User(name, ALICE.credentials())))));
        assertThat(security().users()).isEmpty();
        assertThat(security().acls().stream()).containsExactly(ofEverybody);
    }

    @ParameterizedTest
    @CsvSource({
        "user:alice,*",
        "User:user:alice,*",
        "Users:alice,*",
        "User:,*",
        "'User: alice',*",
        "Group:*,*",
        "User:alice,localhost"
    })
    void anAclThatCanMatchNobodyIsRefusedButRestoredAndDeleted(String principal, String host) {
        Acl acl = new Acl(
                ResourcePattern.literal(ResourceType.TOPIC, "orders"),
                principal,
                host,
                Operation.READ,
                Acl.Permission.DENY);

        assertThat(codes(admin.askedBy(CLIENT).createAcls(List.of(acl)))).containsExactly(ErrorCode.INVALID_REQUEST);

        done(admin.askedBy(CLIENT, true).createAcls(List.of(acl)));
        assertThat(security().acls().stream()).containsExactly(acl);
        done(admin.askedBy(CLIENT).deleteAcls(List.of(AclFilter.exactly(acl))));
        assertThat(security()).isEqualTo(SecurityImage.EMPTY);
    }

    @Test
    void namesFromDirectoriesAndCertificatesAreTaken() {
        done(admin.askedBy(CLIENT)
                .createAcls(Stream.of("User:ldap:alice", "User:CN=Ann Lee,O=Shop", "Group:Domain Users", "User:*")
                        .map(principal -> new Membership(principal, "Role:owner:orders-").toAcl())
                        .toList()));
    }

    @Test
    void quotasMustFitTheirEntity() {
        QuotaEntity user = new QuotaEntity(Name.DEFAULT, null, null);
        List<QuotaChange> unfit = List.of(
                quota(user, QuotaKind.CONNECTION_CREATION_RATE, 1),
                quota(user, QuotaKind.PRODUCER_BYTE_RATE, 0.5),
                quota(user, QuotaKind.REQUEST_PERCENTAGE, Double.NaN),
                quota(user, QuotaKind.REQUEST_PERCENTAGE, 0),
                quota(new QuotaEntity(null, null, null), QuotaKind.PRODUCER_BYTE_RATE, 1),
                quota(ip("localhost"), QuotaKind.CONNECTION_CREATION_RATE, 1));
        assertThat(codes(admin.alterQuotas(unfit, false))).containsOnly(ErrorCode.INVALID_REQUEST);
        done(admin.alterQuotas(List.of(quota(user, QuotaKind.REQUEST_PERCENTAGE, 0.5)), true));
        done(admin.alterQuotas(List.of(quota(ip("::1"), QuotaKind.CONNECTION_CREATION_RATE, 5)), false));
        assertThat(security().quotas()).containsOnlyKeys(ip("0:0:0:0:0:0:0:1"));
    }

    @Test
    void aboveTheBoundOnlyWhatShrinksIsTaken() {
        done(admin.createFirstUser(ALICE));
        SecurityHandlers tight = new SecurityHandlers(
                new ControllerRules(1, BrokerSettings.DEFAULTS, new ControllerLimits(1, 1, 1, 1, 1, 10), null, null));
        var more = tight.createAcls(
                controller.state, new CreateAcls(List.of(acl("orders", Acl.Permission.ALLOW)), null, nobody()));
        var less = tight.alterUsers(
                controller.state,
                new AlterUsers(List.of(new UserChange("alice", List.of(), List.of(SCRAM_SHA_256))), null, nobody()));
        assertThat(more.reply().results().get(0).why().message()).contains("security-bytes-max");
        assertThat(more.event()).isNull();
        assertThat(less.event()).isNotNull();
    }

    @Test
    void eventsSnapshotsAndImagesAreReadAsTheyWereWritten() {
        done(admin.createFirstUser(ALICE));
        done(admin.createAcls(List.of(acl("orders", Acl.Permission.ALLOW))));
        done(admin.alterQuotas(
                List.of(quota(new QuotaEntity(Name.DEFAULT, new Name("app"), null), QuotaKind.PRODUCER_BYTE_RATE, 7)),
                false));
        controller.create(Fixtures.topic("later"));
        MetadataUpdate whole = new MetadataUpdate.Whole(controller.image);

        assertThat(controller.journal).allMatch(event -> sent(event).equals(event));
        assertThat(sent(controller.state).security()).isEqualTo(security());
        assertThat(sent(whole)).isEqualTo(whole);
        UpdateParts parts = new UpdateParts();
        assertThat(UpdateParts.cut(whole, 1).stream().map(part -> parts.join((MetadataUpdate.Part) sent(part))))
                .last()
                .isEqualTo(whole);
    }

    @Test
    void aSnapshotFromBeforeThereWereUsersHasNone() throws IOException {
        CBORMapper cbor = new CBORMapper();
        ObjectNode stored = (ObjectNode)
                cbor.readTree(SERIALIZATION.serialize(controller.state).get());
        assertThat(stored.remove("security")).isNotNull();
        assertThat(read(cbor.writeValueAsBytes(stored), controller.state)).isEqualTo(controller.state);
    }

    private SecurityImage security() {
        return controller.image.security();
    }

    private static Acl acl(String topic, Acl.Permission permission) {
        return new Acl(
                ResourcePattern.literal(ResourceType.TOPIC, topic), "User:alice", "*", Operation.READ, permission);
    }

    private static QuotaEntity ip(String address) {
        return new QuotaEntity(null, null, new Name(address));
    }

    private static QuotaChange quota(QuotaEntity entity, QuotaKind kind, double limit) {
        return new QuotaChange(entity, Map.of(kind, limit), List.of());
    }

    private static List<ErrorCode> codes(CompletionStage<List<SecurityResult>> results) {
        return results.toCompletableFuture().join().stream()
                .map(result -> result.why() == null ? null : result.why().code())
                .toList();
    }

    private static void done(CompletionStage<List<SecurityResult>> results) {
        assertThat(codes(results)).containsOnlyNulls();
    }

    private static <T> T sent(T message) {
        byte[] bytes = SERIALIZATION.serialize(message).get();
        assertThat(bytes.length).isLessThan(FRAME_BYTES);
        return read(bytes, message);
    }

    @SuppressWarnings("unchecked")
    private static <T> T read(byte[] bytes, T like) {
        Serializer serializer = SERIALIZATION.findSerializerFor(like);
        return (T) SERIALIZATION
                .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, like))
                .get();
    }

    private final class Link implements ControllerAccess {
        @Override
        @SuppressWarnings("unchecked")
        public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
            return CompletableFuture.completedFuture(
                    sent(controller.decide((ControllerCommand.Question<R>) sent(command.apply(nobody())))));
        }
    }

    private final class Cache implements MetadataCache {
        @Override
        public MetadataImage image() {
            return controller.image;
        }

        @Override
        public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
            assertThat(controller.image).matches(condition);
            return CompletableFuture.completedFuture(controller.image);
        }
    }
}
