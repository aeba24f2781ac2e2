package dev.runbook.cli.testing;

import java.util.Collections;
import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Starts the long classes first, so that the short classes keep all cores busy until the end.
 *
 * <p>A free worker of JUnit takes the first class whose resource lock is free. The kubeadm classes share a lock and come
 * first, so the worker that finishes one of them continues with the next. The other workers take the classes with
 * containers, then the slow classes, and then the rest. {@link Order} moves a class to the front of its group,
 * and makes it count as slow.
 */
public final class LongestFirstOrderer extends ClassOrderer.OrderAnnotation {
    private enum Group {
        KUBEADM,
        CONTAINERS,
        SLOW,
        FAST
    }

    @Override
    public void orderClasses(ClassOrdererContext context) {
        var classes = context.getClassDescriptors();
        // Each sort is stable, so the last sort has the highest priority.
        classes.sort(Comparator.comparing(ClassDescriptor::getDisplayName));
        super.orderClasses(context);
        classes.sort(Comparator.comparing(LongestFirstOrderer::groupOf));

        // JUnit reserves the very first class for one worker, even if another worker takes its lock first. The worker
        // would then wait for the lock, and keep it unused until the queue is empty. So begin with a class without one.
        for (int index = 0; index < classes.size(); index++) {
            if (groupOf(classes.get(index)) != Group.KUBEADM) {
                Collections.rotate(classes.subList(0, index + 1), 1);
                return;
            }
        }
    }

    private static Group groupOf(ClassDescriptor descriptor) {
        for (var lock : descriptor.findRepeatableAnnotations(ResourceLock.class)) {
            if (lock.value().equals(ControlPlanes.STACKED_FLEET)) {
                return Group.KUBEADM;
            }
        }
        var tags = descriptor.findRepeatableAnnotations(Tag.class).stream()
                .map(Tag::value)
                .toList();
        if (tags.contains("fleet")) {
            return Group.CONTAINERS;
        }
        return tags.contains("slow") || descriptor.isAnnotated(Order.class) ? Group.SLOW : Group.FAST;
    }
}
