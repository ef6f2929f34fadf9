package akkord.actors.controller;

/**
 * Decides one kind of command. Pure except for the random values from {@link ControllerRules}; never uses the command's
 * replyTo.
 */
public interface CommandHandler<C, R> {

    Decision<R> decide(ControllerState state, C command);
}
