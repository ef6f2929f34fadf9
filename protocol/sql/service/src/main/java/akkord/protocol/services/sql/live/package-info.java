/**
 * Named live queries: their statements, their internal topic, and the runner that writes a query's results and its checkpoint
 * in one transaction. The engine computes the results. Does not know on which node a query runs.
 */
@NullMarked
package akkord.protocol.services.sql.live;

import org.jspecify.annotations.NullMarked;
