/**
 * The controller's rules for topics, partitions, leaders, settings and nodes. Pure: a state and a command give an event
 * or a refusal, and events give the next state. Each kind of command has a handler class and a row in {@link
 * akkord.actors.controller.ControllerCore}.
 *
 * <p>The controller decides the desired state and never talks to partitions. Nodes reconcile with the image, which
 * {@link akkord.actors.controller.MetadataApplier} keeps current from the updates. Knows {@code akkord.protocol}; knows
 * nothing of logs, doors or where it runs. The journal stores the names of this package's classes, so they must stay
 * here.
 */
@NullMarked
package akkord.actors.controller;

import org.jspecify.annotations.NullMarked;
