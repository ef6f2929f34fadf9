/**
 * The rules of a durable queue: which messages are ready, delayed, held or dead, and which consumer gets the next. A pure core: it
 * knows offsets and never records, and has no Akka, I/O or clock. Every change is an event, including each delivery.
 */
@NullMarked
package akkord.actors.queue.core;

import org.jspecify.annotations.NullMarked;
