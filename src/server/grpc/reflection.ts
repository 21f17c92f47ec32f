/** The standard reflection service, which lets tools such as grpcurl work without a .proto file. */

import type { Server } from '@grpc/grpc-js';
import type { MessageTypeDefinition, PackageDefinition } from '@grpc/proto-loader';
import { ReflectionService } from '@grpc/reflection';
import {
  FileDescriptorProto,
  type IDescriptorProto,
  type IFileDescriptorProto,
} from 'protobufjs/ext/descriptor';

export function addReflection(server: Server, definitions: PackageDefinition): void {
  // Every message definition carries the descriptors of all loaded files.
  const message = definitions['ringsim.Ping'] as MessageTypeDefinition<object, object>;
  const fileDescriptorProtos = message.fileDescriptorProtos.map((bytes) => {
    const file = FileDescriptorProto.decode(bytes);
    (file as IFileDescriptorProto).messageType?.forEach(renameMapEntries);
    return Buffer.from(FileDescriptorProto.encode(file).finish());
  });
  new ReflectionService({ files: { ...message, fileDescriptorProtos } }).addToServer(server);
}

/**
 * Names the entry type of a map field such as `key_ranges` `KeyRangesEntry`. protobuf.js generates
 * another name, which other implementations reject.
 */
function renameMapEntries({ field = [], nestedType = [] }: IDescriptorProto): void {
  for (const entry of nestedType.filter(({ options }) => options?.mapEntry === true)) {
    const map = field.find(({ typeName }) => typeName === entry.name)!;
    const name = map.name!.replace(/(?:^|_)(.)/g, (_, initial: string) => initial.toUpperCase());
    map.typeName = entry.name = `${name}Entry`;
  }
}
