import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.StringMessageConverter;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.broker.BrokerAvailabilityEvent;
import org.springframework.messaging.simp.stomp.StompBrokerRelayMessageHandler;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.MessageBuilder;

/**
 * Spring's STOMP broker relay with its default login and heart-beats. The application sends with a template over the relay's system
 * connection, and one browser's frames go into the channel that Spring's WebSocket handler feeds. The argument is the STOMP port.
 */
public final class Relay {

    private static final int SECONDS_MAX = 90;

    private final ExecutorSubscribableChannel fromBrowser = new ExecutorSubscribableChannel();
    private final BlockingQueue<Message<?>> toBrowser = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) {
        try {
            new Relay().run(Integer.parseInt(arguments[0]));
            System.exit(0);
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private void run(int port) throws Exception {
        ExecutorSubscribableChannel fromApplication = new ExecutorSubscribableChannel();
        StompBrokerRelayMessageHandler relay = new StompBrokerRelayMessageHandler(
                fromBrowser, (message, timeout) -> toBrowser.add(message), fromApplication, List.of("/topic", "/queue"));
        CompletableFuture<Boolean> available = new CompletableFuture<>();
        relay.setApplicationEventPublisher(event -> available.complete(((BrokerAvailabilityEvent) event).isBrokerAvailable()));
        relay.setRelayHost("127.0.0.1");
        relay.setRelayPort(port);
        relay.start();
        check(true, available.get(SECONDS_MAX, TimeUnit.SECONDS));
        SimpMessagingTemplate application = new SimpMessagingTemplate(fromApplication);
        application.setMessageConverter(new StringMessageConverter());

        send(StompCommand.CONNECT, Map.of("accept-version", "1.1,1.2"));
        next(StompCommand.CONNECTED);
        send(StompCommand.SUBSCRIBE, Map.of("id", "prices", "destination", "/topic/price.stock.*"));
        send(StompCommand.SUBSCRIBE,
                Map.of("id", "own", "destination", "/queue/errors-userbrowser", "auto-delete", "true", "ack", "client", "receipt", "1"));
        next(StompCommand.RECEIPT);

        application.convertAndSend("/topic/price.stock.AKK", "42 €", Map.of("source", "a:b"));
        Message<?> price = next(StompCommand.MESSAGE);
        check("42 €", new String((byte[]) price.getPayload(), UTF_8));
        check("/topic/price.stock.AKK", StompHeaderAccessor.wrap(price).getDestination());
        check("a:b", StompHeaderAccessor.wrap(price).getFirstNativeHeader("source"));

        application.convertAndSend("/queue/errors-userbrowser", "only for you");
        send(StompCommand.NACK, Map.of("id", StompHeaderAccessor.wrap(next(StompCommand.MESSAGE)).getAck()));
        StompHeaderAccessor again = StompHeaderAccessor.wrap(next(StompCommand.MESSAGE));
        check("true", again.getFirstNativeHeader("redelivered"));
        send(StompCommand.ACK, Map.of("id", again.getAck()));
        send(StompCommand.DISCONNECT, Map.of("receipt", "2"));
        next(StompCommand.RECEIPT);
        check(true, relay.isBrokerAvailable());
        relay.stop();
    }

    private void send(StompCommand command, Map<String, String> headers) {
        StompHeaderAccessor frame = StompHeaderAccessor.create(command);
        frame.setSessionId("browser");
        headers.forEach(frame::setNativeHeader);
        if (headers.containsKey("destination")) frame.setDestination(headers.get("destination"));
        frame.setLeaveMutable(true);
        fromBrowser.send(MessageBuilder.createMessage(new byte[0], frame.getMessageHeaders()));
    }

    private Message<?> next(StompCommand expected) throws InterruptedException {
        Message<?> message = toBrowser.poll(SECONDS_MAX, TimeUnit.SECONDS);
        if (message == null || StompHeaderAccessor.wrap(message).getCommand() != expected)
            throw new AssertionError("expected " + expected + ", got " + message);
        return message;
    }

    private static void check(Object expected, Object actual) {
        if (!expected.equals(actual)) throw new AssertionError("expected " + expected + ", got " + actual);
    }
}
