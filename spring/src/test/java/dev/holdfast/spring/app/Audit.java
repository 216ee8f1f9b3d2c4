package dev.holdfast.spring.app;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.stereotype.Component;

/** The application's own aspect, on its payments and exception handlers. It also decides who may pay. */
@Aspect
@Component
public class Audit {

    final List<String> seen = new CopyOnWriteArrayList<>();
    volatile boolean blocked;
    volatile Runnable duringPayment = () -> {};

    public boolean mayPay() {
        return !blocked;
    }

    @Around("execution(* dev.holdfast.spring.app..*.pay*(String))"
            + " || @annotation(org.springframework.web.bind.annotation.ExceptionHandler)")
    public Object record(ProceedingJoinPoint call) throws Throwable {
        seen.add(call.getSignature().getName());
        return call.proceed();
    }
}
