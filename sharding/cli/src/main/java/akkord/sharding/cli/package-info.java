/**
 * Shared code of the client commands of {@code akkord}: connection options, failures, interrupts and start positions.
 * The commands are in the subpackages, one per subject, and print through {@code output}; this package depends on no
 * command. Every command talks to a node through {@code akkord.sharding.client}; none starts an actor system or uses
 * the node's internals.
 *
 * <p>Results go to standard output, everything else to standard error. A failure prints one sentence and exits with 1;
 * a wrong command line exits with 2.
 */
@NullMarked
package akkord.sharding.cli;

import org.jspecify.annotations.NullMarked;
