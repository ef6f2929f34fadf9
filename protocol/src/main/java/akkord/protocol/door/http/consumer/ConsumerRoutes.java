package akkord.protocol.door.http.consumer;

import akka.http.javadsl.model.HttpResponse;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HeldRecords;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.format.RestV2;
import akkord.protocol.door.http.topic.TopicCalls;
import com.google.common.net.UrlEscapers;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** All that is below {@code /consumers}. */
public final class ConsumerRoutes {

    private static final String INSTANCE = "/consumers/{group}/instances/{instance}";
    private static final Pattern TYPE_OF_A_FORMAT = Pattern.compile("application/vnd\\.kafka\\.\\w+\\.v2\\+json");

    private final String url;
    private final ConsumerSettings settings;
    private final ConsumerInstances instances;
    private final Function<String, Predicate<String>> patterns;

    /** @param patterns the names that match an expression, by the rules that groups have for those */
    public ConsumerRoutes(HttpContext context, HeldRecords held, Function<String, Predicate<String>> patterns) {
        this.url = context.url();
        this.settings = ConsumerSettings.from(context.config());
        this.instances = new ConsumerInstances(context, settings, held);
        this.patterns = patterns;
    }

    /** For a node that stops. Completes when its consumers have left their groups, which then wait for no session to end. */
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
                        .to(change(204, this::subscribe)),
                Route.get(INSTANCE + "/subscription", "The topics that it subscribes to")
                        .answers(ConsumerMessages.TOPICS, RestV2.TYPE)
                        .to(ask((call, instance) -> subscribed(instance))),
                Route.delete(INSTANCE + "/subscription", "Leaves the group, or gives up chosen partitions")
                        .answers(204)
                        .to(change(204, (call, instance) -> instance.unsubscribe(topics(call)))),
                post(
                                INSTANCE + "/assignments",
                                "Chooses partitions, without joining the group",
                                ConsumerMessages.PARTITIONS)
                        .answers(204)
                        .to(change(204, (call, instance) -> instance.assign(topics(call), partitions(call)))),
                Route.get(INSTANCE + "/assignments", "The partitions that it has now")
                        .answers(ConsumerMessages.PARTITIONS, RestV2.TYPE)
                        .to(ask((call, instance) -> instance.assigned().thenApply(ConsumerMessages::partitions))),
                post(INSTANCE + "/positions", "Reads on from these offsets", ConsumerMessages.POSITIONS)
                        .answers(204)
                        .to(change(
                                204, (call, instance) -> instance.seek(ConsumerMessages.readPositions(call.json())))),
                seek("beginning", TopicCalls.Bounds::start),
                seek("end", TopicCalls.Bounds::end),
                post(
                                INSTANCE + "/offsets",
                                "Commits these records, or without a body all that were given",
                                ConsumerMessages.COMMIT)
                        .answers(200)
                        .to(change(200, ConsumerRoutes::commit)),
                withBody(
                                Route.get(
                                        INSTANCE + "/offsets",
                                        "What the group has committed of these partitions, or of all"),
                                ConsumerMessages.PARTITIONS)
                        .answers(ConsumerMessages.POSITIONS, RestV2.TYPE)
                        .to(ask((call, instance) -> committed(call))),
                Route.get(INSTANCE + "/records", "The next records")
                        .query("timeout", "how long to wait for the first, in milliseconds")
                        .query("max_bytes", "of keys, values and headers; a single larger record is still given")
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
                .to(change(204, (call, instance) -> instance.seek(topics(call), partitions(call), place)));
    }

    private static Route.Builder post(String path, String summary, Schema body) {
        return withBody(Route.post(path, summary), body);
    }

    private static Route.Builder withBody(Route.Builder route, Schema body) {
        return route.accepts(
                body, RestV2.TYPE, Json.TYPE, RecordFormat.JSON.mediaType(), RecordFormat.BINARY.mediaType());
    }

    private Route.Handler ask(BiFunction<HttpCall, ConsumerInstance, CompletionStage<HttpResponse>> question) {
        return call -> instances.use(key(call), instance -> question.apply(call, instance));
    }

    private Route.Handler change(int status, BiFunction<HttpCall, ConsumerInstance, CompletionStage<Void>> change) {
        return ask(change.andThen(
                changed -> changed.thenApply(done -> HttpResponse.create().withStatus(status))));
    }

    /** The group is asked first, so that nobody without a right to it takes up an instance. */
    private CompletionStage<HttpResponse> create(HttpCall call) {
        ConsumerOptions options = ConsumerOptions.parse(call.path("group"), call.json(), settings);
        return new GroupOffsets(call.services(), options.group()).committed().thenApply(allowed -> {
            String base = url + "/consumers/" + escaped(options.group()) + "/instances/" + escaped(options.name());
            instances.create(call.caller().principal(), options);
            return RestV2.ok(Json.object().put("instance_id", options.name()).put("base_uri", base));
        });
    }

    private CompletionStage<HttpResponse> delete(HttpCall call) {
        ConsumerInstance instance = instances.remove(key(call));
        return instance.unsubscribe(topics(call))
                .thenCombine(instance.close(), (committed, closed) -> HttpResponse.create()
                        .withStatus(204));
    }

    private CompletionStage<Void> subscribe(HttpCall call, ConsumerInstance instance) {
        return instance.subscribe(topics(call), Subscription.parse(call.json(), patterns));
    }

    private static CompletionStage<HttpResponse> subscribed(ConsumerInstance instance) {
        return instance.subscribed().thenApply(names -> RestV2.ok(Map.of("topics", names)));
    }

    private static CompletionStage<Void> commit(HttpCall call, ConsumerInstance instance) {
        return instance.commit(topics(call), ConsumerMessages.readCommit(call.json()));
    }

    private static CompletionStage<HttpResponse> committed(HttpCall call) {
        Optional<Set<TopicPartition>> asked =
                call.json().isEmpty() ? Optional.empty() : Optional.of(new HashSet<>(partitions(call)));
        return new GroupOffsets(call.services(), call.path("group")).committed().thenApply(all -> {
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
                        call.query("timeout", instance.options().pollTimeoutMillis()),
                        call.query("max_bytes", Long.MAX_VALUE))
                .thenApply(taken -> ConsumerMessages.records(taken, format, withDetails));
    }

    private static ConsumerInstances.Key key(HttpCall call) {
        return new ConsumerInstances.Key(call.caller().principal(), call.path("group"), call.path("instance"));
    }

    private static List<TopicPartition> partitions(HttpCall call) {
        return ConsumerMessages.readPartitions(call.json());
    }

    private static TopicCalls topics(HttpCall call) {
        return new TopicCalls(call.services());
    }

    private static String escaped(String segment) {
        return UrlEscapers.urlPathSegmentEscaper().escape(segment);
    }
}
