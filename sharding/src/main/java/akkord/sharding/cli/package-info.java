/**
 * What the client commands of {@code akkord} share: the connection's options, failures, interrupts, places in a topic. The
 * commands are in the packages below, one for each subject, and print by {@code output}; this package knows no command.
 * Every command talks to a node through {@code akkord.sharding.client}; none of them starts an actor system or knows the
 * node's inside.
 *
 * <p>Results go to standard output, everything else to standard error; a failure is one sentence there and
 * exit code 1, a wrong command line is exit code 2.
 */
@NullMarked
package akkord.sharding.cli;

import org.jspecify.annotations.NullMarked;
