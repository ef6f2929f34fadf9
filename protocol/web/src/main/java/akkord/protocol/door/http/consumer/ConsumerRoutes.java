package akkord.protocol.door.http.consumer;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.services.client.HeldRecords;
import akkord.protocol.services.client.TopicCalls;
import com.google.common.net.UrlEscapers;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The routes below {@code /consumers}. */
public final class ConsumerRoutes {

    private static final String INSTANCE = "/consumers/{group}/instances/{instance}";
    private static final Pattern TYPE_OF_A_FORMAT = Pattern.compile("application/vnd\\.kafka\\.\\w+\\.v2\\+json");

    private final BaseUrl url;
    private final ConsumerSettings settings;
    private final ConsumerInstances instances;
    private final Function<String, Predicate<String>> patterns;

    /** @param patterns compiles a topic pattern, by the same rules as for groups */
    public ConsumerRoutes(HttpContext context, HeldRecords held, Function<String, Predicate<String>> patterns) {
        this.url = new BaseUrl(
                context.url(), !context.config().getString("advertised-url").isEmpty(), context.host());
        this.settings = ConsumerSettings.from(context.config());
        this.instances = new ConsumerInstances(context, settings, held);
        this.patterns = patterns;
    }

    /**
     * For shutdown. Completes when the consumers have left their groups, which then need not wait for session timeouts.
     */
    public CompletionStage<Void> close() {
        return instances.close();
    }

    public List<Route> all() {
        return List.of(
                post("/consumers/{group}", "Makes a consumer instance on this node", ConsumerOptions.SCHEMA)
                        .answers(ConsumerMessages.CREATED, RestV2.TYPE)
                        .to(this::create),
                Route.delete(INSTANCE, "Ends the instance").answers(204).to(this::delete),
                post(INSTANCE + "/subscription", "Joins the group for these topics", Subscription.SCHEMA)
                        .answers(204)
                        .to(change(this::subscribe)),
                Route.get(INSTANCE + "/subscription", "The topics that it subscribes to")
                        .answers(ConsumerMessages.TOPICS, RestV2.TYPE)
                        .to(ask((call, instance) -> subscribed(instance))),
                Route.delete(INSTANCE + "/subscription", "Leaves the group, or gives up chosen partitions")
                        .answers(204)
                        .to(change((call, instance) -> instance.unsubscribe(topics(call)))),
                post(
                                INSTANCE + "/assignments",
                                "Chooses partitions, without joining the group",
                                ConsumerMessages.PARTITIONS)
                        .answers(204)
                        .to(change((call, instance) ->
                                instance.assign(topics(call), ConsumerMessages.readAssignments(call.json())))),
                Route.get(INSTANCE + "/assignments", "The partitions that it has now")
                        .answers(ConsumerMessages.PARTITIONS, RestV2.TYPE)
                        .to(ask((call, instance) -> instance.assigned().thenApply(ConsumerMessages::partitions))),
                post(INSTANCE + "/positions", "Reads on from these offsets or times", ConsumerMessages.SEEK)
                        .answers(204)
                        .to(change((call, instance) ->
                                instance.seek(topics(call), ConsumerMessages.readSeek(call.json())))),
                seek("beginning", TopicCalls.Bounds::start),
                seek("end", TopicCalls.Bounds::end),
                post(
                                INSTANCE + "/offsets",
                                "Commits these records, or without a body all that were given",
                                ConsumerMessages.COMMIT)
                        .answers(ConsumerMessages.COMMITTED, RestV2.TYPE)
                        .to(ask(ConsumerRoutes::commit)),
                withBody(
                                Route.get(
                                        INSTANCE + "/offsets",
                                        "What the group has committed of these partitions, or of all"),
                                ConsumerMessages.PARTITIONS)
                        .answers(ConsumerMessages.POSITIONS, RestV2.TYPE)
                        .to(ask((call, instance) -> committed(call))),
                Route.get(INSTANCE + "/records", "The next records")
                        .query("timeout", "how long to wait for records, in milliseconds; negative: the default")
                        .query(
                                "max_bytes",
                                "of keys, values and headers; a single larger record is still given; 0 or less: the default")
                        .query("details", "true: with timestamps and headers")
                        .answers(Schema.arrayOf(RecordFormat.RECORD), RecordFormat.mediaTypes())
                        .to(ask(ConsumerRoutes::records)));
    }

    private Route seek(String name, Function<TopicCalls.Bounds, Long> place) {
        return post(
                        INSTANCE + "/positions/" + name,
                        "Reads on from the " + name + " of these partitions",
                        ConsumerMessages.PARTITIONS)
                .answers(204)
                .to(change((call, instance) -> instance.seek(topics(call), partitions(call), place)));
    }

    private static Route.Builder post(String path, String summary, Schema body) {
        return withBody(Route.post(path, summary), body);
    }

    /** The REST Proxy takes the type of any format for a body without records. */
    private static Route.Builder withBody(Route.Builder route, Schema body) {
        return route.accepts(body, RestV2.TYPE, Json.TYPE).accepts(body, RecordFormat.mediaTypes());
    }

    private Route.Handler ask(BiFunction<HttpCall, ConsumerInstance, CompletionStage<HttpResponse>> question) {
        return call -> instances.use(key(call), instance -> question.apply(call, instance));
    }

    private Route.Handler change(BiFunction<HttpCall, ConsumerInstance, CompletionStage<Void>> change) {
        return ask(change.andThen(
                changed -> changed.thenApply(done -> HttpResponse.create().withStatus(204))));
    }

    /** Reads the group first, so that a caller without rights on it cannot occupy an instance. */
    private CompletionStage<HttpResponse> create(HttpCall call) {
        ConsumerOptions options = ConsumerOptions.parse(call.path("group"), call.json(), settings);
        return new GroupOffsets(call.client(), options.group())
                .committed()
                .thenCompose(
                        allowed -> call.service(Cluster.class).describe(DescribeClusterRequest.getDefaultInstance()))
                .thenApply(cluster -> {
                    String base = url.of(call.request().getUri(), cluster.getNodesCount()) + "/consumers/"
                            + escaped(options.group()) + "/instances/" + escaped(options.name());
                    instances.create(call.caller(), options);
                    return RestV2.ok(
                            Json.object().put("instance_id", options.name()).put("base_uri", base));
                });
    }

    private CompletionStage<HttpResponse> delete(HttpCall call) {
        ConsumerInstance instance = instances.remove(key(call));
        return instance.unsubscribe(topics(call))
                .thenCombine(instance.close(), (committed, closed) -> HttpResponse.create()
                        .withStatus(204));
    }

    private CompletionStage<Void> subscribe(HttpCall call, ConsumerInstance instance) {
        return Subscription.parse(call.json(), patterns)
                .map(wanted -> instance.subscribe(topics(call), wanted))
                .orElseGet(CompletableFuture::allOf);
    }

    private static CompletionStage<HttpResponse> subscribed(ConsumerInstance instance) {
        return instance.subscribed().thenApply(names -> RestV2.ok(Map.of("topics", names)));
    }

    private static CompletionStage<HttpResponse> commit(HttpCall call, ConsumerInstance instance) {
        return instance.commit(topics(call), ConsumerMessages.readCommit(call.json()))
                .thenApply(done -> RestV2.ok(List.of()));
    }

    private static CompletionStage<HttpResponse> committed(HttpCall call) {
        Optional<Set<TopicPartition>> asked =
                call.json().isEmpty() ? Optional.empty() : Optional.of(new HashSet<>(partitions(call)));
        return new GroupOffsets(call.client(), call.path("group")).committed().thenApply(all -> {
            asked.ifPresent(all.keySet()::retainAll);
            return ConsumerMessages.offsets(all.values());
        });
    }

    private static CompletionStage<HttpResponse> records(HttpCall call, ConsumerInstance instance) {
        RecordFormat format = instance.options().format();
        String accepted = call.header("Accept").orElse("");
        if (TYPE_OF_A_FORMAT.matcher(accepted).find() && !accepted.contains(format.mediaType()))
            throw new HttpError(40601, "this consumer gives " + format.mediaType() + ", which Accept does not name");
        boolean withDetails = call.query("details").orElse("").equals("true");
        return instance.poll(
                        topics(call),
                        parameter(call, "timeout", 0, instance.options().pollTimeoutMillis()),
                        parameter(call, "max_bytes", 1, Long.MAX_VALUE))
                .thenApply(taken -> ConsumerMessages.records(taken, format, withDetails));
    }

    /** The REST Proxy's clients ask for the default by an empty value, or one below {@code least}. */
    private static long parameter(HttpCall call, String name, long least, long otherwise) {
        return call.query(name)
                .filter(text -> !text.isEmpty())
                .map(text -> ConsumerMessages.signed(name, text))
                .filter(number -> number >= least)
                .orElse(otherwise);
    }

    private static ConsumerInstances.Key key(HttpCall call) {
        return new ConsumerInstances.Key(call.caller().principal(), call.path("group"), call.path("instance"));
    }

    private static List<TopicPartition> partitions(HttpCall call) {
        return ConsumerMessages.readPartitions(call.json());
    }

    private static TopicCalls topics(HttpCall call) {
        return call.client().topics();
    }

    private static String escaped(String segment) {
        return UrlEscapers.urlPathSegmentEscaper().escape(segment);
    }
}
