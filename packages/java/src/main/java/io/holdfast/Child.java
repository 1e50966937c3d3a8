package io.holdfast;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/** Runs a class or method of a test in a process that holdfast starts: lock CLASS, or ROLE CLASS METHOD. */
final class Child {
    private Child() {}

    public static void main(String[] args) throws Exception {
        String role = args[0];
        Class<?> type = Class.forName(args[1]);
        try {
            if (role.equals("lock")) {
                Constructor<?> constructor = type.getDeclaredConstructor();
                constructor.setAccessible(true);
                ((LockAdapter<?>) constructor.newInstance()).serve();
                return;
            }
            Method method = type.getDeclaredMethod(args[2]);
            method.setAccessible(true);
            if (Boolean.FALSE.equals(method.invoke(null))) { // or a check that returns its verdict would always pass
                System.err.println(args[2] + " returned false");
                System.exit(1);
            }
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof AssertionError failure) {
                System.err.println(Assertions.describe(failure));
            } else {
                e.getCause().printStackTrace();
            }
            System.exit(1);
        }
        if (!role.equals("worker")) { // a worker ends like any program; the others need not stop their threads
            System.exit(0);
        }
    }
}
