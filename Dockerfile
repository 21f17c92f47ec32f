# Image for one cluster node; compose.yaml starts three.
FROM node:26 AS build
WORKDIR /ringsim
COPY package.json package-lock.json Makefile ./
COPY scripts scripts
COPY src src
RUN make dist/ringsim.js && npm prune --omit=dev --ignore-scripts

FROM node:26-slim
WORKDIR /ringsim
COPY package.json Application ./
COPY entry entry
COPY proto proto
COPY --from=build /ringsim/node_modules node_modules
COPY --from=build /ringsim/dist dist
RUN install --directory --owner=node /data
# The build fails if the optional binding for `lsm` storage is missing.
RUN node -e "require('@harperfast/rocksdb-js')"
USER node
VOLUME /data
ENTRYPOINT ["./Application", "serve"]
