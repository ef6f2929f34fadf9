package akkord.layering;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.services.node.OwnServices;
import akkord.system.door.LineDoor;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The map of ARCHITECTURE.md, held: which package may know which. */
@Tag("archunit")
class LayeringTest {

    private static final String GENERATED = "akkord.protocol.grpc..";

    private static final String[] PURE_CORES = {
        "akkord.protocol.memory.core..",
        "akkord.protocol.services.fanout.core..",
        "akkord.protocol.services.exchange.core..",
        "akkord.protocol.services.mirror.core..",
        "akkord.protocol.door.amqp.v091.core..",
        "akkord.protocol.door.mqtt.state..",
        "akkord.protocol.door.mqtt.session..",
        "akkord.actors.partition.core..",
        "akkord.actors.group.core..",
        "akkord.actors.schema.core..",
        "akkord.actors.share.core..",
        "akkord.actors.queue.core..",
        "akkord.actors.exchange.core..",
        "akkord.protocol.queue.consumer..",
        "akkord.protocol.offsets..",
        "akkord.protocol.order..",
        "akkord.actors.transaction.core..",
        "akkord.actors.balance..",
        "akkord.actors.controller",
        "akkord.actors.migration",
        "akkord.persistence.log.producers..",
        "akkord.persistence.log.compaction..",
        "akkord.persistence.log.scrub..",
        "akkord.persistence.tier.core..",
        "akkord.protocol.domain..",
        "akkord.protocol.producer..",
        "akkord.protocol.services.queue.temporary.core..",
        "akkord.protocol.metadata.."
    };

    private static final Pattern CLOCKS = Pattern.compile(
            "java\\.lang\\.System\\.(currentTimeMillis|nanoTime)|java\\.time\\.(Clock\\.|\\w+\\.now)|.*\\.SteadyTime\\.|.*\\.Stages\\.(?!cause)");

    static final JavaClasses OURS = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(
                    "akkord.protocol", "akkord.persistence", "akkord.actors", "akkord.sharding", "akkord.client");

    @Test
    void theClassesAreFound() {
        for (String module : new String[] {"protocol", "persistence", "actors", "sharding"})
            assertThat(OURS.containPackage("akkord." + module)
                            || OURS.stream()
                                    .anyMatch(type -> type.getPackageName().startsWith("akkord." + module + ".")))
                    .as("classes of " + module)
                    .isTrue();
    }

    @Test
    void modulesKnowOnlyThoseBelowThem() {
        noClasses()
                .that()
                .resideInAPackage("akkord.protocol..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("akkord.persistence..", "akkord.actors..", "akkord.sharding..")
                .check(OURS);
        noClasses()
                .that()
                .resideInAPackage("akkord.persistence..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("akkord.actors..", "akkord.sharding..")
                .check(OURS);
        noClasses()
                .that()
                .resideInAPackage("akkord.actors..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("akkord.sharding..")
                .check(OURS);
    }

    @Test
    void onlyTheNodesWiringKnowsTheLogAndTheJournal() {
        noClasses()
                .that()
                .resideInAPackage("akkord.sharding..")
                .and()
                .resideOutsideOfPackage("akkord.sharding.node..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("akkord.persistence..")
                .check(OURS);
    }

    @Test
    void onlyTheCodecTheKafkaDoorAndTheClientOfMirrorsTouchKafkasClasses() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "akkord.protocol.codec..",
                        "akkord.protocol.door.kafka..",
                        "akkord.protocol.services.mirror.source")
                // these read settings in Kafka's syntax
                .and()
                .haveNameNotMatching(".*\\.authentication\\.(JaasUsers|CertificateNames|KerberosAcceptor.*)")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka..")
                .check(OURS);
    }

    @Test
    void onlyNetAndTheDoorsUseNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackages("akkord.protocol.net", "akkord.protocol.door..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(OURS);
    }

    /** A node never loads DuckDB: only the engine's process does. */
    @Test
    void onlyTheEngineUsesDuckDbAndNothingUsesTheEngine() {
        noClasses()
                .that()
                .resideOutsideOfPackage("akkord.protocol.engine..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.duckdb..", "org.apache.iceberg..", "akkord.protocol.engine..")
                .check(OURS);
    }

    @Test
    void theDoorsReachTheInsideThroughTheProtocolOnly() {
        classes()
                .that()
                .resideInAPackage("akkord.protocol.door..")
                .should()
                .onlyDependOnClassesThat(JavaClass.Predicates.resideInAPackage("akkord.protocol..")
                        .or(JavaClass.Predicates.resideOutsideOfPackages(
                                "akkord..", "akka.cluster..", "akka.persistence..")))
                .check(OURS);
    }

    @Test
    void onlyTheNodeKnowsTheDoors() {
        noClasses()
                .that()
                .resideOutsideOfPackages("akkord.protocol.door..", "akkord.sharding..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("akkord.protocol.door..")
                .check(OURS);
    }

    @Test
    void servicesAndNetKnowNoDoorAndNoHttpServer() {
        for (String shared : List.of("akkord.protocol.services..", "akkord.protocol.net.."))
            noClasses()
                    .that()
                    .resideInAPackage(shared)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("akkord.protocol.door..", "akka.http..")
                    .check(OURS);
    }

    /** The one exception: HTTP is served on the sockets of the gRPC port. */
    @Test
    void doorsDoNotKnowEachOther() {
        slices().matching("akkord.protocol.door.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(
                        JavaClass.Predicates.resideInAPackage("akkord.protocol.door.http.."),
                        JavaClass.Predicates.resideInAPackage("akkord.protocol.door.grpc.port"))
                .check(OURS);
    }

    /** The other packages of the services check no rights. */
    @Test
    void doorsUseOnlyTheGuardedPartOfTheServices() {
        noClasses()
                .that()
                .resideInAPackage("akkord.protocol.door..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAPackage("akkord.protocol.services..")
                        .and(JavaClass.Predicates.resideOutsideOfPackages(
                                "..services.node",
                                "..services.client",
                                "..services.fanout..",
                                "..services.space",
                                "..services.queue",
                                "..services.queue.proto",
                                "..services.queue.definitions",
                                "..services.exchange",
                                "..services.access",
                                "..services.rights",
                                "..services.common")))
                .check(OURS);
    }

    @Test
    void onlyTheMqttDoorHasTheNodesOwnRights() {
        noClasses()
                .that()
                .resideInAPackage("akkord.protocol.door..")
                .and()
                .resideOutsideOfPackage("..door.mqtt..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(OwnServices.class)
                .check(OURS);
    }

    @Test
    void aNewDoorNeedsOnlyProtocolApiServicesAndNet() {
        JavaClasses door = new ClassFileImporter()
                .importPackagesOf(LineDoor.class)
                .that(HasName.Predicates.nameStartingWith(LineDoor.class.getName()));
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "akkord.protocol.door..",
                        "akkord.persistence..",
                        "akkord.actors..",
                        "akkord.sharding..",
                        "akkord.client..",
                        "akka.http..")
                .check(door);
    }

    /** Each by itself, so that the rule fails for a package that is no longer there. */
    @Test
    void thePureCoresKnowNeitherAkkaNorFiles() {
        for (String core : PURE_CORES)
            noClasses()
                    .that()
                    .resideInAPackage(core)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "akka.actor..",
                            "akka.cluster..",
                            "akka.persistence..",
                            "akka.stream..",
                            "java.nio.file..",
                            "java.nio.channels..")
                    .check(OURS);
    }

    @Test
    void thePureCoresReadNoClock() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE_CORES)
                .should()
                .callMethodWhere(DescribedPredicate.describe("a clock is read", (JavaMethodCall call) -> CLOCKS.matcher(
                                call.getTarget().getFullName())
                        .lookingAt()))
                .check(OURS);
    }

    /** Their classes are public for the package above them, and for no other. */
    @Test
    void thePartsOfLogJournalAndPartitionAreTheirOwn() {
        onlyUsedInside("akkord.persistence.log", "batch", "checkpoint");
        onlyUsedInside("akkord.persistence.journal", "state", "file", "rpc");
        onlyUsedInside("akkord.actors.partition", "append", "fetch");
    }

    private static void onlyUsedInside(String owner, String... parts) {
        for (String part : parts)
            classes()
                    .that()
                    .resideInAPackage(owner + "." + part)
                    .should()
                    .onlyHaveDependentClassesThat()
                    .resideInAPackage(owner + "..")
                    .check(OURS);
    }

    /** {@link akkord.sharding.ask.WellKnown} says why. */
    @Test
    void nobodyMakesAReferenceOfAnAddress() {
        noClasses()
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "the name is resolveActorRef",
                        (JavaMethodCall call) -> call.getName().equals("resolveActorRef")))
                .check(OURS);
    }

    /** {@code Subscribers} of the controller says why. These watch what they have spawned. */
    @Test
    void nobodyWatchesAnActorOfAnotherNode() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("akkord.sharding.controller.ControllerHost")
                .and()
                .doNotHaveFullyQualifiedName("akkord.sharding.ask.BesideController")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "an actor watches another",
                        (JavaMethodCall call) ->
                                call.getTargetOwner().getPackageName().startsWith("akka.actor")
                                        && call.getName().startsWith("watch")))
                .check(OURS);
    }

    /** Starting Akka would take longer than most commands do. */
    @Test
    void theCommandLineUsesNoAkka() {
        noClasses()
                .that()
                .resideInAnyPackage("akkord.sharding.cli..", "akkord.sharding.backup..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("akka..", "scala..")
                .check(OURS);
    }

    @Test
    void theClientKnowsOnlyWhatItsJarHas() {
        String pem = "akkord.protocol.security.pem";
        String single =
                "akkord\\.protocol\\.(config\\.TextFile|batch\\.RecordBatch|codec\\.(PlainBatchBuilder|RecordParser"
                        + "|RecordHeader|Varint|PartitionHash|DamagedBatchException|BatchTooLargeException))";
        classes()
                .that()
                .resideInAnyPackage("akkord.client", "akkord.sharding.client", pem)
                .or()
                .haveNameMatching(single)
                .should()
                .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                                "akkord.client",
                                "akkord.sharding.client",
                                pem,
                                GENERATED,
                                "io.grpc..",
                                "com.google.protobuf..",
                                "org.jspecify..",
                                "java..",
                                "javax..")
                        .or(HasName.Predicates.nameMatching(single)))
                .check(OURS);
    }

    /** These calls block while the name server takes its time. Only a node's start may wait for that; other code uses HostLookup. */
    @Test
    void noEventLoopResolvesAName() {
        noClasses()
                .that()
                .resideOutsideOfPackages("akkord.protocol.address", "akkord.sharding.node", "akkord.sharding.settings")
                .and()
                .doNotHaveSimpleName("Hosts")
                .and()
                .doNotHaveSimpleName("KafkaDoor")
                .should()
                .callCodeUnitWhere(DescribedPredicate.describe("a host name is resolved", LayeringTest::resolvesAName))
                .check(OURS);
    }

    private static boolean resolvesAName(JavaCall<?> call) {
        String target = call.getTarget().getFullName();
        return Stream.of(
                        "java.net.InetAddress.getByName(",
                        "java.net.InetAddress.getAllByName(",
                        "java.net.InetAddress.getLocalHost(",
                        "java.net.InetAddress.getHostName(",
                        "java.net.InetAddress.getCanonicalHostName(",
                        "java.net.InetSocketAddress.getHostName(",
                        "java.net.InetSocketAddress.<init>(java.lang.String",
                        "io.netty.bootstrap.Bootstrap.connect(java.lang.String",
                        "akka.grpc.GrpcClientSettings.connectToServiceAt(")
                .anyMatch(target::startsWith);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("akkord.(**)")
                .should()
                .beFreeOfCycles()
                .check(OURS.that(DescribedPredicate.not(JavaClass.Predicates.resideInAPackage(GENERATED))));
    }

    @Test
    void everyPackageSaysWhatItIs() {
        assertThat(OURS.stream()
                        .map(JavaClass::getPackage)
                        .distinct()
                        .filter(aPackage -> !aPackage.getName().startsWith("akkord.protocol.grpc"))
                        .filter(aPackage -> aPackage.tryGetPackageInfo().isEmpty())
                        .map(JavaPackage::getName))
                .isEmpty();
    }

    @Test
    void everyMessageThatCrossesNodesIsFinal() {
        classes()
                .that()
                .implement("akkord.protocol.controller.ControllerMessage")
                .and()
                .areNotInterfaces()
                .should()
                .beRecords()
                .check(OURS);
    }
}
