package akkord.protocol.door.http.console;

import static akkord.protocol.door.http.console.JsonMethods.streaming;
import static akkord.protocol.door.http.console.JsonMethods.unary;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.AddPartitionsRequest;
import akkord.protocol.grpc.v1.AlterNodeConfigRequest;
import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.Balance;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BrowseQueueRequest;
import akkord.protocol.grpc.v1.Cluster;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DeleteExchangeRequest;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DeleteQueueRequest;
import akkord.protocol.grpc.v1.DeleteRecordsRequest;
import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.DescribeClusterRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.DescribeNodeConfigRequest;
import akkord.protocol.grpc.v1.DescribeQueueRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DrainNodeRequest;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.ExchangeAdmin;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.grpc.v1.KickMqttClientRequest;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListBindingsRequest;
import akkord.protocol.grpc.v1.ListConnectionsRequest;
import akkord.protocol.grpc.v1.ListExchangesRequest;
import akkord.protocol.grpc.v1.ListGroupsRequest;
import akkord.protocol.grpc.v1.ListMirrorsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.ListMqttRoutesRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListQueuesRequest;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSubjectsRequest;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.ListVirtualHostsRequest;
import akkord.protocol.grpc.v1.MeasureGroupsRequest;
import akkord.protocol.grpc.v1.MeasureNodesRequest;
import akkord.protocol.grpc.v1.MeasureQueuesRequest;
import akkord.protocol.grpc.v1.MeasureTopicsRequest;
import akkord.protocol.grpc.v1.Mirrors;
import akkord.protocol.grpc.v1.Monitor;
import akkord.protocol.grpc.v1.Mqtt;
import akkord.protocol.grpc.v1.PauseBalanceRequest;
import akkord.protocol.grpc.v1.PauseMirrorRequest;
import akkord.protocol.grpc.v1.Payloads;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.Producer;
import akkord.protocol.grpc.v1.PurgeQueueRequest;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueueAdmin;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.RemoveAclsRequest;
import akkord.protocol.grpc.v1.RemoveUserRequest;
import akkord.protocol.grpc.v1.ResumeBalanceRequest;
import akkord.protocol.grpc.v1.ResumeMirrorRequest;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.ScrapeRequest;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.SetUserRequest;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.StartBalanceRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.grpc.v1.Transactions;
import akkord.protocol.grpc.v1.UndrainNodeRequest;
import akkord.protocol.grpc.v1.UnpinTopicRequest;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The routes of the console and of Prometheus. */
public final class ConsoleRoutes {

    private static final ContentType EXPOSITION = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

    private ConsoleRoutes() {}

    public static List<Route> all(ActorSystem<?> system) {
        List<Route> routes = new ArrayList<>();
        routes.add(Route.get("/metrics", "This node's metrics, for Prometheus")
                .answers(Schema.TEXT, "text/plain")
                .to(call -> metrics(call, system)));
        if (!system.settings().config().getBoolean("akkord.console.enabled")) return routes;
        ConsoleFiles files = new ConsoleFiles();
        routes.add(Route.get("/", "The console")
                .answers(Schema.TEXT, "text/html")
                .answers(304)
                .withoutCredentials()
                .to(call -> completedFuture(files.answer(call, "index.html"))));
        routes.add(Route.get("/console/{folder}/{file}", "A file of the console")
                .answers(Schema.TEXT, "text/javascript", "text/css", "image/svg+xml")
                .answers(304)
                .withoutCredentials()
                .to(call -> completedFuture(files.answer(call, call.path("folder") + "/" + call.path("file")))));
        routes.add(Route.get("/console/session", "Who the caller is")
                .answers(Schema.OBJECT.with("principal", Schema.TEXT), Json.TYPE)
                .to(call -> completedFuture(
                        Json.ok(Map.of("principal", call.caller().principal())))));
        routes.addAll(methods());
        return routes;
    }

    /** The gRPC methods that pages call. */
    private static List<Route> methods() {
        return List.of(
                unary(Cluster.class, "Describe", DescribeClusterRequest::getDefaultInstance, Cluster::describe),
                streaming(Cluster.class, "Watch", WatchClusterRequest::getDefaultInstance, Cluster::watch),
                unary(
                        Cluster.class,
                        "DescribeConfig",
                        DescribeNodeConfigRequest::getDefaultInstance,
                        Cluster::describeConfig),
                unary(Cluster.class, "AlterConfig", AlterNodeConfigRequest::getDefaultInstance, Cluster::alterConfig),
                unary(Topics.class, "List", ListTopicsRequest::getDefaultInstance, Topics::list),
                unary(Topics.class, "Describe", DescribeTopicRequest::getDefaultInstance, Topics::describe),
                unary(Topics.class, "Create", CreateTopicRequest::getDefaultInstance, Topics::create),
                unary(Topics.class, "Delete", DeleteTopicRequest::getDefaultInstance, Topics::delete),
                unary(Topics.class, "AlterConfig", AlterTopicConfigRequest::getDefaultInstance, Topics::alterConfig),
                unary(Topics.class, "AddPartitions", AddPartitionsRequest::getDefaultInstance, Topics::addPartitions),
                unary(Topics.class, "DeleteRecords", DeleteRecordsRequest::getDefaultInstance, Topics::deleteRecords),
                unary(Producer.class, "Produce", ProduceRequest::getDefaultInstance, Producer::produce),
                unary(Fetch.class, "Fetch", FetchRequest::getDefaultInstance, Fetch::fetch),
                streaming(Query.class, "Query", QueryRequest::getDefaultInstance, Query::query),
                unary(Payloads.class, "Decode", DecodeRecordsRequest::getDefaultInstance, Payloads::decode),
                unary(Payloads.class, "Encode", EncodePayloadsRequest::getDefaultInstance, Payloads::encode),
                streaming(Sql.class, "Execute", SqlRequest::getDefaultInstance, Sql::execute),
                unary(Mirrors.class, "List", ListMirrorsRequest::getDefaultInstance, Mirrors::list),
                unary(Mirrors.class, "Describe", DescribeMirrorRequest::getDefaultInstance, Mirrors::describe),
                unary(Mirrors.class, "Pause", PauseMirrorRequest::getDefaultInstance, Mirrors::pause),
                unary(Mirrors.class, "Resume", ResumeMirrorRequest::getDefaultInstance, Mirrors::resume),
                unary(Groups.class, "List", ListGroupsRequest::getDefaultInstance, Groups::list),
                unary(Groups.class, "Describe", DescribeGroupRequest::getDefaultInstance, Groups::describe),
                unary(Groups.class, "SetOffsets", SetGroupOffsetsRequest::getDefaultInstance, Groups::setOffsets),
                unary(Groups.class, "Delete", DeleteGroupRequest::getDefaultInstance, Groups::delete),
                unary(QueueAdmin.class, "Create", CreateQueueRequest::getDefaultInstance, QueueAdmin::create),
                unary(QueueAdmin.class, "List", ListQueuesRequest::getDefaultInstance, QueueAdmin::list),
                unary(QueueAdmin.class, "Measure", MeasureQueuesRequest::getDefaultInstance, QueueAdmin::measure),
                unary(QueueAdmin.class, "Describe", DescribeQueueRequest::getDefaultInstance, QueueAdmin::describe),
                unary(QueueAdmin.class, "Browse", BrowseQueueRequest::getDefaultInstance, QueueAdmin::browse),
                unary(QueueAdmin.class, "Purge", PurgeQueueRequest::getDefaultInstance, QueueAdmin::purge),
                unary(
                        ExchangeAdmin.class,
                        "ListHosts",
                        ListVirtualHostsRequest::getDefaultInstance,
                        ExchangeAdmin::listHosts),
                unary(ExchangeAdmin.class, "Create", CreateExchangeRequest::getDefaultInstance, ExchangeAdmin::create),
                unary(ExchangeAdmin.class, "List", ListExchangesRequest::getDefaultInstance, ExchangeAdmin::list),
                unary(ExchangeAdmin.class, "Delete", DeleteExchangeRequest::getDefaultInstance, ExchangeAdmin::delete),
                unary(ExchangeAdmin.class, "Bind", BindRequest::getDefaultInstance, ExchangeAdmin::bind),
                unary(ExchangeAdmin.class, "Unbind", BindRequest::getDefaultInstance, ExchangeAdmin::unbind),
                unary(
                        ExchangeAdmin.class,
                        "ListBindings",
                        ListBindingsRequest::getDefaultInstance,
                        ExchangeAdmin::listBindings),
                unary(
                        ExchangeAdmin.class,
                        "ListConnections",
                        ListConnectionsRequest::getDefaultInstance,
                        ExchangeAdmin::listConnections),
                unary(QueueAdmin.class, "Delete", DeleteQueueRequest::getDefaultInstance, QueueAdmin::delete),
                streaming(
                        Schemas.class, "ListSubjects", ListSubjectsRequest::getDefaultInstance, Schemas::listSubjects),
                streaming(
                        Schemas.class,
                        "ListVersions",
                        ListSchemaVersionsRequest::getDefaultInstance,
                        Schemas::listVersions),
                unary(Schemas.class, "GetVersion", GetSchemaVersionRequest::getDefaultInstance, Schemas::getVersion),
                unary(Schemas.class, "Register", RegisterSchemaRequest::getDefaultInstance, Schemas::register),
                unary(Schemas.class, "Delete", DeleteSchemaRequest::getDefaultInstance, Schemas::delete),
                unary(Schemas.class, "GetSettings", GetSchemaSettingsRequest::getDefaultInstance, Schemas::getSettings),
                unary(
                        Schemas.class,
                        "UpdateSettings",
                        UpdateSchemaSettingsRequest::getDefaultInstance,
                        Schemas::updateSettings),
                unary(Transactions.class, "List", ListTransactionsRequest::getDefaultInstance, Transactions::list),
                unary(
                        Transactions.class,
                        "Describe",
                        DescribeTransactionRequest::getDefaultInstance,
                        Transactions::describe),
                unary(
                        Transactions.class,
                        "ListOpen",
                        ListOpenTransactionsRequest::getDefaultInstance,
                        Transactions::listOpen),
                unary(
                        Transactions.class,
                        "ForceAbort",
                        ForceAbortRequest::getDefaultInstance,
                        Transactions::forceAbort),
                unary(Balance.class, "Describe", DescribeBalanceRequest::getDefaultInstance, Balance::describe),
                unary(Balance.class, "Start", StartBalanceRequest::getDefaultInstance, Balance::start),
                unary(Balance.class, "Pause", PauseBalanceRequest::getDefaultInstance, Balance::pause),
                unary(Balance.class, "Resume", ResumeBalanceRequest::getDefaultInstance, Balance::resume),
                unary(Balance.class, "Drain", DrainNodeRequest::getDefaultInstance, Balance::drain),
                unary(Balance.class, "Undrain", UndrainNodeRequest::getDefaultInstance, Balance::undrain),
                unary(Balance.class, "Unpin", UnpinTopicRequest::getDefaultInstance, Balance::unpin),
                unary(Mqtt.class, "ListClients", ListMqttClientsRequest::getDefaultInstance, Mqtt::listClients),
                unary(Mqtt.class, "KickClient", KickMqttClientRequest::getDefaultInstance, Mqtt::kickClient),
                unary(Mqtt.class, "ListRoutes", ListMqttRoutesRequest::getDefaultInstance, Mqtt::listRoutes),
                unary(Mqtt.class, "ListRetained", ListMqttRetainedRequest::getDefaultInstance, Mqtt::listRetained),
                unary(Security.class, "ListUsers", ListUsersRequest::getDefaultInstance, Security::listUsers),
                unary(Security.class, "SetUser", SetUserRequest::getDefaultInstance, Security::setUser),
                unary(Security.class, "RemoveUser", RemoveUserRequest::getDefaultInstance, Security::removeUser),
                unary(Security.class, "ListAcls", ListAclsRequest::getDefaultInstance, Security::listAcls),
                unary(Security.class, "AddAcls", AddAclsRequest::getDefaultInstance, Security::addAcls),
                unary(Security.class, "RemoveAcls", RemoveAclsRequest::getDefaultInstance, Security::removeAcls),
                unary(Security.class, "ListQuotas", ListQuotasRequest::getDefaultInstance, Security::listQuotas),
                unary(Security.class, "AlterQuota", AlterQuotaRequest::getDefaultInstance, Security::alterQuota),
                unary(Monitor.class, "MeasureNodes", MeasureNodesRequest::getDefaultInstance, Monitor::measureNodes),
                unary(Monitor.class, "MeasureTopics", MeasureTopicsRequest::getDefaultInstance, Monitor::measureTopics),
                unary(
                        Monitor.class,
                        "MeasureGroups",
                        MeasureGroupsRequest::getDefaultInstance,
                        Monitor::measureGroups));
    }

    private static CompletionStage<HttpResponse> metrics(HttpCall call, ActorSystem<?> system) {
        // The status waits for the first piece: a refusal must not look like a node without metrics.
        return call.service(Monitor.class)
                .scrape(ScrapeRequest.getDefaultInstance())
                .map(piece -> ByteString.fromArrayUnsafe(piece.getText().toByteArray()))
                .prefixAndTail(1)
                .runWith(Sink.head(), system)
                .thenApply(text -> HttpResponse.create()
                        .withEntity(HttpEntities.createChunked(
                                EXPOSITION, Source.from(text.first()).concat(text.second()))));
    }
}
