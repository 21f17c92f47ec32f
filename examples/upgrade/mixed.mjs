import { always, eventually, inject } from 'ringsim/check';

const priceAt = (shop) => eventually(async () => (await fetch(`http://${shop}`)).text());

await inject({ upgrade: 'shop-1' });
always((await priceAt('shop-1')) === '5', 'a new shop understands an old one');
always((await priceAt('shop-2')) === '5', 'an old shop understands a new one');
