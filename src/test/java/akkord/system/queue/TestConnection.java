package akkord.system.queue;

import static akkord.system.queue.Inbox.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.MessageFields;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.exchange.Alarm;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.Exchanges;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A connection to a virtual host, as a door has it, with calls that wait for their result. */
public final class TestConnection implements Connection, AutoCloseable {

    public final CompletableFuture<String> closed = new CompletableFuture<>();
    public final CompletableFuture<String> blocked = new CompletableFuture<>();
    public final VirtualHost host;
    public final Queues queues;
    public final Exchanges exchanges;

    public TestConnection(Client client, String virtualHost) {
        host = await(client.virtualHost(virtualHost, this));
        queues = host.queues();
        exchanges = host.exchanges();
    }

    public static QueueMessage message(String key, String body, Map<String, Object> headers) {
        return new QueueMessage(
                ByteString.copyFromUtf8(key),
                ByteString.copyFromUtf8(body),
                new MessageFields(Map.of(), headers, Map.of()).toRecord());
    }

    public static void assertFails(CompletionStage<?> call, BrokerFailure.Kind kind, String text) {
        Throwable thrown = catchThrowable(() -> await(call));
        assertThat(thrown).as("the failure of the call").isNotNull();
        BrokerFailure failure = BrokerFailure.of(thrown);
        assertThat(failure.kind()).as(failure.message()).isEqualTo(kind);
        assertThat(failure.message()).contains(text);
    }

    @Override
    public Facts facts() {
        return new Facts("test", "127.0.0.1:1", "the test", "JUnit", 1, 0);
    }

    @Override
    public void setAlarm(@Nullable Alarm alarm) {
        if (alarm != null) blocked.complete(alarm.reason());
    }

    @Override
    public void forceClose(String reason) {
        closed.complete(reason);
    }

    @Override
    public void close() {
        host.close();
    }

    public void exchange(String name, ExchangeType type) {
        await(exchanges.declare(Exchange.durable(name, type)));
    }

    /** Returns the queue's name. */
    public String queue(String name, boolean durable, Map<String, Object> arguments) {
        return await(queues.declare(name, QueueArguments.options(durable, false, false, arguments)))
                .name();
    }

    public void bind(String exchange, String queue, String key) {
        await(exchanges.bind(Binding.toQueue(exchange, queue, key)));
    }

    public void bind(Endpoint from, Endpoint to, String key) {
        await(exchanges.bind(new Binding(from, to, key, FieldTable.EMPTY)));
    }

    public Routed publish(String exchange, String key, String body) {
        return await(host.publish(exchange, message(key, body, Map.of())));
    }

    /** The bodies of the ready messages. */
    public List<String> ready(String queue) {
        return await(queues.browse(queue, 0, 200)).stream().map(Inbox::body).toList();
    }
}
