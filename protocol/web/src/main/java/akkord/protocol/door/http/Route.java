package akkord.protocol.door.http;

import akka.http.javadsl.model.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * An HTTP route: a method and a path, their OpenAPI description, and their handler.
 *
 * <p>
 *
 * @param path segments in braces are variables: {@code /topics/{topic}}
 * @param queries the description of each query parameter, by name
 * @param accepted body schemas by media type; a body of another type is refused before the handler sees it
 * @param isOpen served without credentials, and without access to the services
 */
public record Route(
        String method,
        String path,
        String summary,
        Map<String, String> queries,
        Map<String, Schema> accepted,
        List<Answer> answers,
        boolean isOpen,
        Handler handler) {

    /** Accepts every media type that the route does not list. */
    public static final String ANY_TYPE = "*/*";

    /**
     * Must not block. An {@link HttpError} or a service's refusal, thrown or in the stage, becomes the error response.
     */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<HttpResponse> handle(HttpCall call);
    }

    /** @param mediaType empty: there is no body */
    public record Answer(int status, String mediaType, Schema schema) {}

    public static Builder get(String path, String summary) {
        return new Builder("GET", path, summary);
    }

    public static Builder head(String path, String summary) {
        return new Builder("HEAD", path, summary);
    }

    public static Builder post(String path, String summary) {
        return new Builder("POST", path, summary);
    }

    public static Builder put(String path, String summary) {
        return new Builder("PUT", path, summary);
    }

    public static Builder delete(String path, String summary) {
        return new Builder("DELETE", path, summary);
    }

    /** A route that has no handler yet. */
    public static final class Builder {

        private final String method;
        private final String path;
        private final String summary;
        private final Map<String, String> queries = new LinkedHashMap<>();
        private final Map<String, Schema> accepted = new LinkedHashMap<>();
        private final List<Answer> answers = new ArrayList<>();
        private boolean isOpen;

        private Builder(String method, String path, String summary) {
            this.method = method;
            this.path = path;
            this.summary = summary;
        }

        public Builder query(String name, String meaning) {
            queries.put(name, meaning);
            return this;
        }

        public Builder accepts(Schema schema, String... mediaTypes) {
            for (String mediaType : mediaTypes) accepted.put(mediaType, schema);
            return this;
        }

        /** Declares a response with status 200. */
        public Builder answers(Schema schema, String... mediaTypes) {
            for (String mediaType : mediaTypes) answers.add(new Answer(200, mediaType, schema));
            return this;
        }

        /** Declares a response without a body. */
        public Builder answers(int status) {
            answers.add(new Answer(status, "", Schema.ANY));
            return this;
        }

        /** Only for routes that reveal nothing about the cluster's contents. */
        public Builder withoutCredentials() {
            isOpen = true;
            return this;
        }

        public Route to(Handler handler) {
            return new Route(method, path, summary, queries, accepted, List.copyOf(answers), isOpen, handler);
        }
    }
}
