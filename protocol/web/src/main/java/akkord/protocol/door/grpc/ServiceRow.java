package akkord.protocol.door.grpc;

import akka.actor.ClassicActorSystemProvider;
import akka.grpc.ServiceDescription;
import akka.grpc.Trailers;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.Function;
import akkord.protocol.door.grpc.port.PortStatuses;
import akkord.protocol.services.access.CallerServices;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.concurrent.CompletionStage;

/** One row of the table in {@link GrpcServices}. */
record ServiceRow<S>(ServiceDescription description, Class<S> type, Handlers<S> handlers) {

    /** The generated {@code XHandlerFactory::create}. */
    @FunctionalInterface
    interface Handlers<S> {
        akka.japi.function.Function<HttpRequest, CompletionStage<HttpResponse>> create(
                S service,
                Function<akka.actor.ActorSystem, Function<Throwable, Trailers>> failures,
                ClassicActorSystemProvider system);
    }

    /** @param fullName such as {@code akkord.v1.Producer/Produce} */
    MethodDescriptor method(String fullName) {
        int slash = fullName.indexOf('/');
        return description
                .descriptor()
                .findServiceByName(fullName.substring(fullName.lastIndexOf('.', slash) + 1, slash))
                .findMethodByName(fullName.substring(slash + 1));
    }

    /** A handler is only a closure, so each request can have one for its caller. */
    akka.japi.function.Function<HttpRequest, CompletionStage<HttpResponse>> handler(
            CallerServices caller, ClassicActorSystemProvider system) {
        return handlers.create(caller.service(type), ignored -> PortStatuses::trailers, system);
    }
}
