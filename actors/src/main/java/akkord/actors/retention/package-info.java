/** Snapshots and journal cleanup for all persistent actors. Depends on Akka Persistence, and on none of the actors. */
@org.jspecify.annotations.NullMarked
package akkord.actors.retention;
