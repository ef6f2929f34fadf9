package akkord.protocol.door.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akkord.protocol.door.grpc.access.CallerServices;
import akkord.protocol.door.grpc.access.PortAccess;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The door with one route, which answers when the test says so. All of it runs on the test's thread. */
class HttpDoorTest {

    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("akkord.http.requests-max = 2").withFallback(ConfigFactory.load()));

    private final CompletableFuture<HttpResponse> work = new CompletableFuture<>();
    private boolean isCutOff;
    private final HttpDoor door = new HttpDoor(
            new HttpContext(KIT.system(), new Access(), "node", 8080, "0", () -> isCutOff, new CompletableFuture<>()),
            List.of(Route.get("/work", "").answers(200).to(call -> work)));

    /** Users are let in at once, and the others wait for ever. */
    private static final class Access implements PortAccess {
        @Override
        public CompletionStage<CallerServices> authenticate(HttpRequest request) {
            return request.getHeader("User").isPresent() ? completedFuture(null) : new CompletableFuture<>();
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
    void aNodeThatIsCutOffLivesAndIsNotReady() {
        isCutOff = true;
        assertThat(status("/health/ready")).isCompletedWithValue(503);
        assertThat(status("/health/live")).isCompletedWithValue(200);

        isCutOff = false;
        assertThat(status("/health/ready")).isCompletedWithValue(200);
    }

    private CompletableFuture<Integer> status(String path) {
        return door.answer(HttpRequest.GET("http://node" + path).addHeader(RawHeader.create("User", "ada")))
                .thenApply(response -> response.status().intValue())
                .toCompletableFuture();
    }
}
