FROM busybox:1.37.0-musl
COPY greeting /
RUN cat /greeting > /built
