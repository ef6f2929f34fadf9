package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.NotUsed;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akkord.protocol.door.grpc.port.PortAccess;
import akkord.protocol.door.http.produce.ProduceRoutes;
import akkord.protocol.door.http.produce.RecordBodies;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.metadata.CatchUp;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.StopRisk;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.Clients;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The door with routes that answer when the test says so. */
class HttpDoorTest {

    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(
                    "akkord.http { requests-max = 2, produce { elements-max = 3, waiting-elements-max = 3 } }")
            .withFallback(ConfigFactory.load()));

    private final CompletableFuture<HttpResponse> work = new CompletableFuture<>();
    private final Clients clients = new Clients(
            KIT.system(),
            null,
            services -> {
                throw new UnsupportedOperationException("these routes use no queue");
            },
            (login, host, connection) -> {
                throw new UnsupportedOperationException("these routes use no virtual host");
            });
    private boolean isCutOff;
    private final HttpContext context =
            new HttpContext(KIT.system(), new Access(), "node", 8080, "0", () -> isCutOff, new CompletableFuture<>());
    private final HttpDoor door = new HttpDoor(
            context,
            List.of(
                    Route.get("/work", "").answers(200).to(call -> work),
                    new ProduceRoutes(RecordBodies.of(context)).all().get(0)));

    /** Users are let in at once, and the others wait for ever. */
    private final class Access implements PortAccess, CallerServices, Producer {
        @Override
        public Login login() {
            return Login.permanent(Caller.anonymous(InetAddress.getLoopbackAddress()), "");
        }

        @Override
        public <S> S service(Class<S> service) {
            return service.cast(this);
        }

        @Override
        public CompletionStage<ProduceResponse> produce(ProduceRequest request) {
            throw new AssertionError("HTTP writes by streams");
        }

        @Override
        public Source<ProduceResponse, NotUsed> produceStream(Source<ProduceRequest, NotUsed> requests) {
            return requests.mapAsync(
                    1,
                    request -> work.thenApply(done -> ProduceResponse.newBuilder()
                            .addAllPositions(
                                    Collections.nCopies(request.getRecordsCount(), RecordPosition.getDefaultInstance()))
                            .build()));
        }

        @Override
        public CompletionStage<Client> authenticate(HttpRequest request) {
            return request.getHeader("User").isPresent()
                    ? completedFuture(clients.of(this))
                    : new CompletableFuture<>();
        }

        @Override
        public List<String> schemes() {
            return List.of("Basic");
        }

        @Override
        public boolean isEncrypted() {
            return false;
        }

        @Override
        public boolean isServing() {
            return true;
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void onlyRequestsOfUsersCountAndOnlyUntilTheyAreAnswered() {
        for (int stranger = 0; stranger < 5; stranger++) door.answer(HttpRequest.GET("http://node/work"));

        List<CompletableFuture<Integer>> admitted = List.of(status("/work"), status("/work"));
        assertThat(status("/work")).isCompletedWithValue(503);
        assertThat(status("/health/live")).isCompletedWithValue(200);

        work.complete(HttpResponse.create());
        assertThat(admitted).map(CompletableFuture::join).containsOnly(200);
        assertThat(status("/work")).isCompletedWithValue(200);
    }

    @Test
    void onlySoManyRecordsWaitForTheirLeadersHoweverSmallTheyAre() {
        CompletableFuture<Integer> waiting = post("{},{},{}");
        assertThat(post("{}")).isCompletedWithValue(503);

        work.complete(HttpResponse.create());
        assertThat(waiting.join()).isEqualTo(200);
        assertThat(post("{},{},{}").join()).isEqualTo(200);
    }

    @Test
    void aNodeThatIsCutOffLivesAndIsNotReady() {
        isCutOff = true;
        assertThat(status("/health/ready")).isCompletedWithValue(503);
        assertThat(status("/health/live")).isCompletedWithValue(200);

        isCutOff = false;
        assertThat(status("/health/ready")).isCompletedWithValue(200);
    }

    @Test
    void aReadyNodeThatHasNotCaughtUpOrMustWaitToStopSaysSo() {
        CatchUp catchUp = new CatchUp(1);
        List<StopRisk> risks = new ArrayList<>(List.of(new StopRisk("a single replica", false)));
        HttpDoor probed = new HttpDoor(context, HealthRoutes.ofReplication(context, catchUp, () -> risks));
        Supplier<Stream<Integer>> statuses = () -> Stream.of("ready", "caught-up", "can-stop")
                .map(probe -> probed.answer(HttpRequest.GET("http://node/health/" + probe))
                        .toCompletableFuture()
                        .join()
                        .status()
                        .intValue());
        assertThat(statuses.get()).containsExactly(200, 503, 200);

        NodeImage self = new NodeImage(1, "", "", 0, 0, 0, null, "", NodeStatus.UP);
        catchUp.imageChanged(MetadataImage.of(1, "cluster", 1, Map.of(1, self), Map.of(), Map.of()));
        risks.add(new StopRisk("another replica is behind", true));
        assertThat(statuses.get()).containsExactly(200, 200, 503);

        isCutOff = true;
        assertThat(statuses.get()).containsExactly(503, 503, 503);
    }

    private CompletableFuture<Integer> post(String records) {
        return status(HttpRequest.POST("http://node/topics/t")
                .withEntity(ContentTypes.APPLICATION_JSON, "{\"records\":[" + records + "]}"));
    }

    private CompletableFuture<Integer> status(String path) {
        return status(HttpRequest.GET("http://node" + path));
    }

    private CompletableFuture<Integer> status(HttpRequest request) {
        return door.answer(request.addHeader(RawHeader.create("User", "ada")))
                .thenApply(response -> response.status().intValue())
                .toCompletableFuture();
    }
}
