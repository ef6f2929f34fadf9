package akkord.actors.controller;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command.
 *
 * @param event to persist before {@code reply} is sent, or null if nothing changes
 */
public record Decision<R>(@Nullable ControllerEvent event, R reply) {

    static <R> Decision<R> nothing(R reply) {
        return new Decision<>(null, reply);
    }
}
