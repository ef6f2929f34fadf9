/**
 * The controller's actor, a cluster singleton. It persists the core's decisions, answers requests, and sends the
 * changes to the nodes.
 */
@NullMarked
package akkord.actors.controller.shell;

import org.jspecify.annotations.NullMarked;
