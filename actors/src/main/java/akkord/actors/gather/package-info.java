/**
 * The shell shared by all event-sourced actors: {@link Journaled} batches messages, passes them to a {@link Decider},
 * persists the events in one write and then runs the effects. Depends on Akka, and on no domain logic.
 */
@NullMarked
package akkord.actors.gather;

import org.jspecify.annotations.NullMarked;
