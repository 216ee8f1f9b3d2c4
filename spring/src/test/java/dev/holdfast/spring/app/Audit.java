package dev.holdfast.spring.app;

import dev.holdfast.spring.Idempotent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.After;
import org.aspectj.lang.annotation.AfterThrowing;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ResponseStatusException;

/** The application's own aspect, on its payments and exception handlers. It also decides who may pay. */
@Aspect
@Component
public class Audit {

    final List<String> seen = new CopyOnWriteArrayList<>();
    volatile boolean blocked;
    volatile boolean loggedOut;
    volatile Runnable duringPayment = () -> {};

    public boolean mayPay() {
        return !blocked;
    }

    @Before("@annotation(idempotent) && args(account)")
    public void checkLogin(Idempotent idempotent, String account) {
        if (loggedOut) throw new ResponseStatusException(HttpStatus.UNAUTHORIZED, account);
    }

    @After("@annotation(dev.holdfast.spring.Idempotent)")
    public void after() {
        seen.add("after");
    }

    @AfterThrowing("@annotation(dev.holdfast.spring.Idempotent)")
    public void failed() {
        seen.add("failed");
    }

    @Around("execution(* dev.holdfast.spring.app..*.pay*(String))"
            + " || @annotation(org.springframework.web.bind.annotation.ExceptionHandler)")
    public Object record(ProceedingJoinPoint call) throws Throwable {
        seen.add(call.getSignature().getName());
        return call.proceed();
    }
}
